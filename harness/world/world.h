// World: a whole simulated cluster, as a value.
#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "harness/world/capabilities.h"
#include "harness/world/clients.h"
#include "harness/world/member.h"
#include "harness/world/network.h"
#include "harness/world/properties.h"
#include "harness/world/replica.h"
#include "harness/world/setup.h"
#include "harness/world/violation_filter.h"
#include "invariants/ghost.h"
#include "invariants/milestones.h"

namespace harness {

class Host;  // harness/action/host.h

// What happened, for reports: no part of the state, so it is not in the
// fingerprint and decides nothing.
struct Record {
  uint64_t actions = 0;
  uint64_t no_ops = 0;  // Actions that made no sense when they came.
  uint64_t lost = 0;    // Messages that a cut or a full link swallowed.
  raft::Index highest_commit = 0;
  invariants::Milestones milestones;
  std::vector<HistoryEvent> history;
  raft::Index highest_indexed = 0;  // Of the log, that history knows.
  // Linearizability checks of a history with at least one operation.
  uint64_t histories = 0;
  // Parts of the history that the check at the end of the run left undecided.
  uint64_t undecided = 0;
  // For each of World::properties, the actions after which it held.
  std::vector<uint64_t> held;

  // The call of a client; null if there was none.
  HistoryEvent* Find(uint64_t client, uint64_t sequence);
};

// Where a run crashes (harness/action/crash/isolation.h). A position is the
// number of finished actions, or kEnd for the checks at the end of the run.
struct CrashPoint {
  static constexpr uint64_t kStart = UINT64_MAX - 2;  // In Backend::Start.
  static constexpr uint64_t kEnd = UINT64_MAX - 1;
  static constexpr uint64_t kNowhere = UINT64_MAX;

  std::atomic<uint64_t>* reached = nullptr;  // A child process reports here.
  uint64_t position = kNowhere;
  invariants::Violation violation = {};

  bool StopsAt(uint64_t now) const {
    if (reached != nullptr) *reached = now;
    return now >= position;
  }
};

// Copies share replicas until one of them touches one. Only Apply
// (harness/action/apply.h) changes a world.
class World {
 public:
  // REQUIRES: `setup` is valid.
  explicit World(const Setup& setup) : World(nullptr, setup) {}
  // The same with nodes that write to `logger`, which outlives the world.
  World(raft::Logger* logger, const Setup& setup);
  // A world of a subject. REQUIRES: one member for each id, in order.
  World(const Setup& setup, std::vector<std::shared_ptr<Member>> members);

  const Setup& setup() const { return setup_; }
  bool can(Capability one) const { return capabilities.Has(one); }
  // REQUIRES: id in [1, setup().total()].
  const Member& member(raft::NodeId id) const { return *replicas_[id - 1]; }
  // REQUIRES: the same, and the members run this library.
  const DrivenMember& driven(raft::NodeId id) const {
    return static_cast<const DrivenMember&>(member(id));
  }
  // REQUIRES: the same, and the members are replicas.
  const Replica& replica(raft::NodeId id) const {
    return static_cast<const Replica&>(member(id));
  }
  // The same for changing it, made private to this world first.
  Replica& Touch(raft::NodeId id) {
    if (replicas_[id - 1].use_count() > 1) Unshare(id);
    return static_cast<Replica&>(*replicas_[id - 1]);
  }
  // As Touch, for members of another class. REQUIRES: the member is a `Kind`.
  template <typename Kind>
  Kind& TouchAs(raft::NodeId id) {
    std::shared_ptr<Member>& shared = replicas_[id - 1];
    if (shared.use_count() > 1) {
      shared = std::make_shared<Kind>(static_cast<const Kind&>(*shared));
    }
    return static_cast<Kind&>(*shared);
  }
  void ShareMembers(const World& other) { replicas_ = other.replicas_; }
  bool Knows(raft::NodeId id) const {
    return id >= 1 && id <= replicas_.size();
  }

  // True if `ticks` more on node `id` keep all clocks within the skew.
  bool MayTick(raft::NodeId id, uint64_t ticks) const;
  // Notes that time passed on a node; a node that comes back is as late as the
  // slowest one.
  void Ticked(raft::NodeId id, uint64_t ticks) {
    counts_.ticks[id - 1] += ticks;
  }
  void CatchUp(raft::NodeId id);

  // A number for the next membership change.
  uint64_t NextChange() { return ++counts_.changes; }
  // Ids are never used again, unless the setup says so: a node whose removal
  // was ever proposed must not be added.
  bool MayJoin(raft::NodeId id) const {
    return setup_.reuse_ids != 0 || (counts_.leaving >> id & 1) == 0;
  }
  void NoteLeaving(raft::NodeId id) { counts_.leaving |= uint64_t{1} << id; }

  // For searches that keep the parts of worlds and put worlds together of them.
  // What is shared is copied when it is touched.
  std::shared_ptr<Replica> Share(raft::NodeId id) const {
    return std::static_pointer_cast<Replica>(replicas_[id - 1]);
  }
  void Put(const std::shared_ptr<Replica>& replica) {
    replicas_[replica->id() - 1] = replica;
  }
  // What is in no other part.
  struct Counts {
    std::vector<uint64_t> ticks;  // By node, since it last started.
    uint64_t changes = 0;
    uint64_t leaving = 0;  // Mask of ids.
    friend bool operator==(const Counts&, const Counts&) = default;
  };
  const Counts& counts() const { return counts_; }
  void Put(const Counts& counts) { counts_ = counts; }

  // Gives a node an empty disk, as if it were new. REQUIRES: it is down.
  void Wipe(raft::NodeId id);
  // Takes a node out of use, with all that it has.
  void Break(raft::NodeId id, const std::string& why);

  Network network;
  Clients clients;
  invariants::Ghost ghost;
  Record record;
  std::shared_ptr<Host> host;  // Read it through HostOf.
  Capabilities capabilities = kCoreCapabilities;
  ViolationFilter filter;
  std::shared_ptr<const std::vector<UserProperty>> properties;  // Null: none.
  std::shared_ptr<const CrashPoint> crash;  // Only in an isolated run.
  // Above 0, the bound of a liveness phase. Minimization shortens it.
  uint64_t liveness_rounds = 0;
  bool wants_notes = true;  // A search does not read Host::notes.

  // Of the state, record excluded.
  uint64_t GetFingerprint() const;
  // A line per node, then the links that are cut.
  std::string Describe() const;

 private:
  void Unshare(raft::NodeId id);
  uint64_t SlowestClock() const;

  Setup setup_;
  std::vector<std::shared_ptr<Member>> replicas_;
  Counts counts_;
};

}  // namespace harness
