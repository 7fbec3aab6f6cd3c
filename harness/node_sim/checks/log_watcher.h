// LogWatcher: follows what one process of a node writes and hears.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <vector>

#include "harness/node_sim/backend/operations.h"
#include "harness/node_sim/backend/run_state.h"
#include "harness/node_sim/backend/sim_executor.h"
#include "harness/subject/protocol/protocol.h"
#include "raft/cluster/node/glance.h"
#include "raft/cluster/node/watcher.h"
#include "raft/storage/storage.h"
#include "raft/types.h"

namespace harness::node_sim {

class LogWatcher final : public raft::Watcher {
 public:
  // The references outlive it.
  LogWatcher(RunState& run, raft::NodeId node, SimExecutor& executor)
      : run_(run), node_(node), executor_(executor) {}

  void Began(const raft::Storage& log) override;
  void Heard(const raft::Message& message) override;
  void Said(const raft::Message& message) override;
  void Wrote(const raft::SnapshotPtr& snapshot,
             std::span<const raft::Entry> entries,
             const raft::HardState* hard_state) override;
  void Rested(const raft::Glance& glance,
              const raft::ConfState& members) override;

  // Sets the log fields of `status` to the changes since the last call.
  void Report(const raft::Storage& log, subject::Status& status);
  // The node's clock, in ticks.
  uint64_t now() const;
  // Reports a violation unless the node has had a peer's response or lease
  // promise, or was the only voter, since the tick `began` at which a read
  // began.
  void CheckReadContact(uint64_t began);
  // Reports a violation unless the node has led since `read` began, or has
  // received a confirmation that it can only have requested since then.
  void CheckReadConfirmation(const Operation& read);
  // The index of the last snapshot from the disk or from a leader.
  raft::Index loaded() const { return loaded_; }
  void Loaded(raft::Index snapshot) { loaded_ = snapshot; }

 private:
  RunState& run_;
  const raft::NodeId node_;
  SimExecutor& executor_;
  raft::Index from_ = 1;  // The index of unreported_[0].
  std::vector<subject::LogEntry> unreported_;
  raft::Index loaded_ = 0;
  bool is_alone_ = false;
  uint64_t contact_tick_ = 0;
  uint64_t promised_until_ = 0;  // The last tick of any peer's promise.
  std::map<uint64_t, uint64_t> read_ticks_;  // Of peers' reads, by context.
  std::vector<uint64_t> confirmed_ticks_;  // Of those confirmed in this round.
  bool leads_ = false;
  uint64_t confirmed_ = 0;  // The first so many operations may be confirmed.
};

}  // namespace harness::node_sim
