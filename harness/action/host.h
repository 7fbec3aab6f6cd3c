// Host: applies actions to a world whose members are a subject's nodes.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "harness/action/abilities.h"
#include "harness/action/action.h"
#include "harness/world/world.h"
#include "invariants/view.h"
#include "raft/types.h"

namespace harness {

// The integer by which a subject knows a client's operation.
constexpr uint64_t CommandNumber(uint64_t client, uint64_t sequence) {
  return sequence * 100 + client;
}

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

// Holds the state that belongs to no single node. Copies of a world share their
// host until one of them applies an action. harness/subject/ implements it.
class Host {
 public:
  virtual ~Host() = default;
  virtual std::shared_ptr<Host> Clone() const = 0;

  virtual Abilities abilities() const = 0;
  // True once the run cannot continue. All actions are then no-ops.
  virtual bool stopped() const = 0;

  // As Applier::Apply; a kSettle is a no-op. REQUIRES: this is the host of
  // `world` and of no other.
  virtual std::optional<invariants::Violation> Apply(World& world,
                                                     const Action& action) = 0;
  // Checks the outcome of a liveness phase. REQUIRES: the same.
  virtual std::optional<invariants::Violation> Judge(
      World& world, const invariants::Settled& settled) = 0;
  // Runs the subject's own checks at the end of a run. REQUIRES: the same.
  virtual std::optional<invariants::Violation> Finish(World& world) = 0;

  // Adapts a strategy's choice to the subject. On a connection, for example,
  // only the oldest message can be delivered.
  virtual void Fit(const World& world, Action& action) const = 0;

  // False if the user ignores the invariant. It may also be a signature.
  virtual bool Checks(std::string_view invariant) const = 0;
  // May return null. `rounds` outlives the result.
  virtual std::unique_ptr<StallWatch> WatchStall(
      const Rounds& rounds) const = 0;
  // The commands that any node has applied, in order.
  virtual std::span<const uint64_t> commands() const = 0;
  // The commands that a node has applied, in order.
  virtual std::span<const uint64_t> ListOf(const World& world,
                                           raft::NodeId id) const = 0;
  // The messages that the last action sent over a cut or full link.
  virtual std::span<const raft::Message> lost() const = 0;
  // What the subject noted about the last action, a sentence each.
  virtual std::span<const std::string> notes() const = 0;
};

inline Abilities AbilitiesOf(const World& world) {
  return world.host == nullptr ? Abilities() : world.host->abilities();
}

// Returns the host of `world`, made private to it. REQUIRES: it has one.
inline Host& TouchHost(World& world) {
  std::shared_ptr<Host>& host = world.host;
  if (host.use_count() > 1) host = host->Clone();
  return *host;
}

}  // namespace harness
