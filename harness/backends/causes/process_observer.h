// ProcessObserver: notes the facts of one process of a node, and demands a
// cause for each cost that this process alone shows.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "harness/backends/causes/facts.h"
#include "harness/backends/causes/table.h"
#include "invariants/view.h"
#include "raft/cluster/node/applier.h"
#include "raft/cluster/node/node_options.h"
#include "raft/driver.h"
#include "raft/types.h"

namespace harness::causes {

// The backend passes on the calls of a raft::Watcher and of the transport. All
// times are the core's ticks, so no rule depends on a schedule.
class ProcessObserver {
 public:
  using Report = std::function<void(invariants::Violation)>;

  // `facts` outlives it.
  ProcessObserver(Facts& facts, raft::NodeId node, Report report)
      : facts_(facts),
        node_(node),
        report_(std::move(report)),
        started_(facts.Advance()) {}

  // The options that the node is about to get.
  void Configure(const raft::NodeOptions& options);
  // `driver` is the node's, and outlives all further calls.
  void Attach(const raft::Driver& driver) { driver_ = &driver; }

  // Notes the node's state. It precedes each input of the core, and Rested.
  void Observe();
  void CountTick();
  void Heard(const raft::Message& message);
  void Said(const raft::Message& message);
  void Wrote(const raft::SnapshotPtr& snapshot);
  void HandedOut(const raft::Batch& batch);
  // With `keeps_up`, no thread of the node holds work back.
  void Rested(bool keeps_up);

  // The transport has got `message`, or has given it to the node.
  void Sent(const raft::Message& message);
  void Delivered(const raft::Message& message);
  // The transport has reported that.
  void SnapshotWasLost(raft::NodeId to);

  // Null before Attach.
  const raft::Driver* driver() const { return driver_; }
  uint64_t ticks() const { return ticks_; }
  // For a cost that only the node's present state can justify.
  Evidence Now(raft::NodeId peer = raft::kNone);

 private:
  // What this node has exchanged with a member in its current leadership.
  struct Follower {
    uint64_t heartbeat_tick = 0;  // Or that of joining.
    std::optional<uint64_t> heard_tick;
    raft::Index acknowledged = 0;
    raft::Index acknowledged_at_rest = 0;  // When the last round ended.
    bool is_in_doubt = false;              // Since it acknowledged that index.
    // The member may have lost entries, or the leader may have forgotten them.
    void Doubt() {
      is_in_doubt = true;
      acknowledged_at_rest = 0;
    }
  };
  // The last snapshot for a peer, in any term.
  struct Shipment {
    raft::Term term = 0;
    raft::Index index = 0;
    uint64_t tick = 0;
    Facts::Time time = 0;   // All earlier reports had reached the core.
    bool was_sent = false;  // The transport has got it, or a chunk of it.
    bool has_chunks = false;
  };
  // A snapshot of which a chunk has arrived.
  struct Arrival {
    raft::Term term = 0;
    bool is_over = false;  // The next tick discards its file.
  };

  const raft::Raft& core() const { return driver_->node().core(); }
  uint64_t timeout() const { return core().config().election_tick; }
  void Note(Fact fact, bool holds = true) { facts_.Note(node_, fact, holds); }
  void NoteStates();
  void NoteSpace(const raft::Message& response);
  void ObserveLeader();
  void CheckCompaction(raft::Index before);
  void CheckSnapshot(const raft::Message& message);
  void CheckHeartbeats();
  void CheckWaitForLeader();
  void RestartWait() { wait_ = {ticks_, facts_.Advance()}; }

  Facts& facts_;
  const raft::NodeId node_;
  const Report report_;
  const Facts::Time started_;
  const raft::Driver* driver_ = nullptr;
  bool forwards_ = true;
  uint64_t uncommitted_bytes_max_ = 0;
  uint64_t command_bytes_max_ = 0;
  uint64_t log_kept_max_ = 0;
  bool limits_log_bytes_ = false;

  uint64_t ticks_ = 0;
  uint64_t kept_up_tick_ = 0;
  Facts::Time kept_up_at_ = started_;
  uint64_t slow_until_tick_ = 0;
  std::optional<uint64_t> sending_tick_;  // The last in a chunked transfer.
  std::optional<raft::Term> outran_in_;
  // Since when it has neither heard from a peer nor campaigned.
  std::pair<uint64_t, Facts::Time> wait_ = {0, started_};
  std::map<raft::NodeId, Follower> followers_;
  std::map<raft::NodeId, Shipment> shipments_;
  std::map<raft::Index, Arrival> arrivals_;
  std::set<raft::NodeId> low_on_space_;  // See Fact::kHeardOfLowSpace.
  // These are as at the last Observe. The last two are of a leader.
  std::pair<raft::NodeId, raft::Term> leader_;
  raft::Role role_ = raft::Role::kFollower;
  raft::NodeId transferee_ = raft::kNone;
  raft::Index first_ = 0;
};

}  // namespace harness::causes
