// Host: the part of a backend that belongs to one world.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/action/action.h"
#include "harness/action/backend/cluster.h"
#include "harness/action/backend/mechanisms.h"
#include "harness/world/random.h"
#include "harness/world/world.h"
#include "invariants/view.h"
#include "raft/types.h"

namespace harness {

// The option of the kMend that also ends a backend's own faults.
inline constexpr uint64_t kHealOwnFaults = 1;

// The integer by which a subject knows a client's operation.
constexpr uint64_t CommandNumber(uint64_t client, uint64_t sequence) {
  return sequence * 100 + client;
}

// A note with this prefix is no sentence. It has the text for the request with
// the number `command`, or for its response.
inline std::string TextPrefix(uint64_t command) {
  return "[" + std::to_string(command) + "] ";
}

// Starts a note about a call of the node's state machine.
inline constexpr std::string_view kMachineCallPrefix = "(machine) ";
// Starts a note that ends with the path of a removed file, and a full stop.
inline constexpr std::string_view kRemovedFilePrefix = "(removed) ";

class Rounds;

// Finds out where a failing liveness phase is stuck.
class StallWatch {
 public:
  virtual ~StallWatch() = default;
  // Precedes each action of the phase.
  virtual void Observe(const Action& action) = 0;
  // Returns the Violation::key for a phase that ended with `symptom`.
  virtual std::string Key(std::string_view symptom) const = 0;
};

// The checks that have had nothing to judge, each with what it needs.
using MissingInputs = std::map<std::string, std::string>;

// Holds the state that belongs to no single node. Copies of a world share their
// host until one of them applies an action. The defaults are the core's, whose
// actions Applier inlines. host_parts.h has what only one backend needs.
class Host {
 public:
  virtual ~Host() = default;
  virtual std::shared_ptr<Host> Clone() const {
    return std::make_shared<Host>(*this);
  }

  // True once the run cannot continue. All actions are then no-ops.
  bool stopped() const { return violation_.has_value() || abandoned_; }

  // As Applier::Apply; a kSettle needs Capability::kVirtualTime. REQUIRES: this
  // is the host of `world` and of no other.
  std::optional<invariants::Violation> Apply(World& world,
                                             const Action& action) {
    ++world.record.actions;
    if (!in_parts_) ClearNotes();
    // A violation may have happened while the nodes started.
    if (!violation_ && !Do(world, action)) ++world.record.no_ops;
    return violation_;
  }
  // Between these two, `lost` and `notes` cover all actions.
  void BeginParts() {
    ClearNotes();
    in_parts_ = true;
  }
  void EndParts() { in_parts_ = false; }

  // Ends the run if its liveness phase has a violation.
  std::optional<invariants::Violation> Judge(
      std::optional<invariants::Violation> violation) {
    return violation_ = std::move(violation);
  }
  // Runs the backend's own checks at the end of a run. REQUIRES: as for Apply.
  virtual std::optional<invariants::Violation> Finish(World& /*world*/) {
    return violation_;
  }
  // Puts a node's message on its link. Returns false if the link is full. Over
  // a cut link, or unless `connected`, the message is lost, too.
  // If it is inlined, gcc 12 takes an empty list of entries for uninitialized.
  [[gnu::noinline]] bool Transmit(World& world, raft::Message message,
                                  bool connected = true) {
    const raft::NodeId from = message.from;
    const bool is_cut = world.network.IsCut(from, message.to);
    const bool is_full = !is_cut && !world.network.HasRoom(from, message.to);
    if (is_full) world.record.milestones.Add(invariants::Milestone::kLinkFull);
    if (connected && !is_cut && !is_full) {
      return world.network.Send(from, std::move(message));
    }
    ++world.record.lost;
    lost_.push_back(std::move(message));
    return !is_full;
  }

  // Adapts a strategy's choice to the subject. On a connection, for example,
  // only the oldest message can be delivered. A backend may also turn a crash
  // into a fault of its own.
  virtual void Fit(const World& /*world*/, Action& /*action*/) const {}

  // False for a fault or call that the settings keep searches from drawing.
  virtual bool IsSwitchedOn(const Action& /*action*/) const { return true; }

  // What the nodes have, as coverage goals need it.
  virtual invariants::Mechanisms mechanisms(const World& world) const {
    return CoreMechanisms(world.setup());
  }
  // The queues and open calls inside a node, a line each. REQUIRES: no other
  // copy of the world has continued.
  virtual std::vector<std::string> Pending(raft::NodeId /*id*/) const {
    return {};
  }

  // For the model checker: all of this that can influence a later verdict.
  virtual void AddStateTo(raft::Fingerprint& /*hash*/) const {}
  // May return null. `rounds` outlives the result.
  virtual std::unique_ptr<StallWatch> WatchStall(
      const Rounds& /*rounds*/) const {
    return nullptr;
  }
  // With Capability::kVirtualTime or kCallsOnly, the actions of a run. More
  // `steps` give more.
  virtual std::vector<Action> DrawActions(uint64_t /*steps*/,
                                          Random& /*random*/) const {
    return {};
  }
  // True if the run is complete, so that further actions have no effect.
  virtual bool HasEnded() const { return false; }
  // The checks that the settings switch off.
  virtual std::vector<std::string> unchecked() const { return {}; }
  // Nothing if the backend itself provides the input of every check.
  virtual std::optional<MissingInputs> missing_inputs() const {
    return std::nullopt;
  }
  // How the sender describes a message that it has sent, or an empty string.
  virtual std::string TextOf(const raft::Message& /*message*/) const {
    return {};
  }

  // The commands that any node has applied, in order.
  virtual std::span<const uint64_t> commands() const { return {}; }
  // The messages that the last action sent over a cut or full link.
  std::span<const raft::Message> lost() const { return lost_; }
  // What the backend noted about the last action, a sentence each.
  std::span<const std::string> notes() const { return notes_; }

 protected:
  // Returns false for a no-op.
  virtual bool Do(World& /*world*/, const Action& /*action*/) { return false; }

  std::optional<invariants::Violation> violation_;
  // The run cannot continue, but the user ignores the invariant.
  bool abandoned_ = false;
  std::vector<raft::Message> lost_;
  std::vector<std::string> notes_;

 private:
  void ClearNotes() {
    lost_.clear();
    notes_.clear();
  }

  bool in_parts_ = false;
};

inline const Host& HostOf(const World& world) {
  static const Host core;
  return world.host == nullptr ? core : *world.host;
}

// True once all further actions are no-ops.
inline bool IsOver(const World& world) {
  return world.filter.ended() || (world.host && world.host->stopped());
}

// Returns a copy that stays as it is, even while `world` is within an action.
inline World Fork(World world) {
  if (world.host != nullptr) world.host = world.host->Clone();
  return world;
}

// Returns the host of `world`, made private to it. REQUIRES: it has one.
inline Host& TouchHost(World& world) {
  std::shared_ptr<Host>& host = world.host;
  if (host.use_count() > 1) host = host->Clone();
  return *host;
}

}  // namespace harness
