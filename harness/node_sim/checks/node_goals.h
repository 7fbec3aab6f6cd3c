// NodeGoals: the coverage goals that only the messages and writes inside one
// process of a node show. harness/subject/goal_counter.h counts the others.
#pragma once

#include <cstdint>
#include <span>

#include "harness/node_sim/backend/run_state.h"
#include "harness/node_sim/checks/call_goals.h"
#include "harness/node_sim/checks/chunk_goals.h"
#include "harness/world/setup.h"
#include "raft/cluster/node/glance.h"
#include "raft/cluster/node/watcher.h"
#include "raft/raw_node.h"
#include "raft/storage/storage.h"
#include "raft/types.h"

namespace harness::node_sim {

// Counts the goals among the entries that were committed since the last call.
void CountCommitted(RunState& run);

// Passes each call of the watcher on to `next`.
class NodeGoals final : public raft::Watcher {
 public:
  // The references outlive it.
  NodeGoals(RunState& run, raft::NodeId node, raft::Watcher& next,
            ChunkGoals& chunks)
      : events_(run.events),
        setup_(run.settings.setup.Of(node)),
        next_(next),
        chunks_(chunks),
        calls_(run, node) {}

  void Began(const raft::Storage& log) override;
  void Heard(const raft::Message& message) override;
  void Said(const raft::Message& message) override;
  void Wrote(const raft::SnapshotPtr& snapshot,
             std::span<const raft::Entry> entries,
             const raft::HardState* hard_state) override;
  void Rested(const raft::Glance& glance,
              const raft::ConfState& members) override;

  void SetElectionTimeout(uint64_t ticks) { election_timeout_ = ticks; }
  // The loop has run between the two statuses.
  void Stepped(const raft::Status& before, const raft::Status& after);
  // The append worker has completed all writes.
  void Synced();
  // No worker has a task, so the node has sent all its responses.
  void Idle();

  bool has_unsynced_entries() const { return unsynced_term_ != 0; }
  CallGoals& calls() { return calls_; }

 private:
  void HeardVote(const raft::Message& response);

  Events& events_;
  const Setup setup_;
  raft::Watcher& next_;
  ChunkGoals& chunks_;
  CallGoals calls_;
  const raft::Storage* log_ = nullptr;
  uint64_t election_timeout_ = 0;
  // After the last round of the loop.
  raft::Term term_ = 0;
  raft::SoftState soft_state_;
  raft::Index commit_ = 0;
  raft::Index applied_ = 0;
  bool reports_disk_ = false;
  // In this round.
  raft::Index claimed_ = 0;  // A refused vote reports it as committed.
  bool wrote_entries_ = false;

  uint64_t unanswered_candidates_ = 0;  // Bit n stands for node n.
  raft::Term unsynced_term_ = 0;  // Of the oldest write of entries; 0: none.
  raft::EntryId ids_entry_;       // The last one, until it is applied.
};

}  // namespace harness::node_sim
