// FactObserver: notes the Facts of one process of a node that a ProcessObserver
// cannot see: those of its disk, its threads and its membership changes.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>

#include "harness/backends/causes/process_observer.h"
#include "harness/backends/node/checks/change_checks.h"
#include "harness/backends/node/node_disk.h"
#include "harness/backends/node/run_state.h"
#include "harness/backends/node/sim_executor.h"
#include "raft/driver.h"
#include "raft/types.h"

namespace harness::node_sim {

class FactObserver {
 public:
  // The references outlive it.
  FactObserver(RunState& run, raft::NodeId node, const NodeDisk& disk,
               SimExecutor& executor);

  // Notes the node's state. It precedes each input of the core, and follows
  // each round of the loop.
  void Observe();
  void CountTick();
  // The loop has ended a round.
  void Rested();
  // A caller or a peer has handed `change` to the node.
  void ChangeArrived(const raft::ConfChangeV2& change);
  // The node has taken `message` from its transport.
  void Delivered(const raft::Message& message);
  // No worker has a task.
  void NoteIdle();

  // The ticks that the core has had.
  uint64_t ticks() const { return process_.ticks(); }
  causes::ProcessObserver& process() { return process_; }
  ChangeChecks& changes() { return changes_; }
  // By the core's membership. It also works while the process goes down.
  bool KnowsAsVoter(raft::NodeId id) const;
  // True if something since `time` may have made a snapshot fail.
  bool ExcusesSnapshot(Facts::Time time) const;

 private:
  const raft::Raft& core() const { return process_.driver()->node().core(); }
  void ObserveDisk();
  bool MayHoldAChange() const;

  RunState& run_;
  const raft::NodeId node_;
  const NodeDisk& disk_;
  SimExecutor& executor_;
  causes::ProcessObserver process_;
  ChangeChecks changes_{run_, node_};
  bool has_new_change_ = false;  // The loop may not have taken it yet.
  // A loop counts the ticks that it has missed as one, and so does this.
  uint64_t loop_ticks_ = 0;
  uint64_t idle_at_tick_ = 0;
  std::optional<uint64_t> change_taken_at_;  // At the latest, in loop ticks.
  // A peer's request may be handled after a later call, which a batch carries
  // ahead.
  bool has_transfer_request_ = false;
  // These are as at the last Observe.
  uint64_t failed_operations_ = 0;
  std::chrono::nanoseconds observed_at_{0};
  // When the disk was last seen with a limit, until the node must know better.
  std::optional<std::chrono::nanoseconds> limited_at_;
  bool was_limited_ = false;  // Since the node was last idle.
};

}  // namespace harness::node_sim
