// CoreProbe: follows the core inside one process of a node, and shows each of
// its inputs to the invariants as a step.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <span>
#include <vector>

#include "harness/action/step_observer.h"
#include "harness/backends/node/checks/checked_machine.h"
#include "harness/backends/node/checks/fact_observer.h"
#include "harness/backends/node/checks/idle_replication.h"
#include "harness/backends/node/checks/node_goals.h"
#include "harness/backends/node/checks/read_checks.h"
#include "harness/backends/node/node_disk.h"
#include "harness/backends/node/run_state.h"
#include "harness/backends/node/sim_executor.h"
#include "raft/cluster/node/watcher.h"
#include "raft/types.h"

namespace harness::node_sim {

// It also passes the watcher's calls on to `reads`, `goals` and `facts`.
class CoreProbe final : public raft::Watcher, private StepObserver {
 public:
  // The references outlive it.
  CoreProbe(RunState& run, raft::NodeId id, const SimExecutor& executor,
            const NodeDisk& disk, const CheckedMachine& machine,
            ReadChecks& reads, NodeGoals& goals, FactObserver& facts)
      : run_(run),
        id_(id),
        executor_(executor),
        disk_(disk),
        machine_(machine),
        read_checks_(reads),
        goals_(goals),
        facts_(facts) {}

  // Node::Start has succeeded.
  void Started(bool repaired);
  // The node has acknowledged a write.
  void Acknowledged(const invariants::Answer& answer);
  // Checks what Acknowledged has reported outside a round of the loop.
  void EndStep() { Close(); }
  // No worker has a task.
  void CheckIdle() const;

  const raft::Driver& driver() const { return *driver_; }
  // The index of the last snapshot from the disk or from a leader.
  raft::Index loaded() const { return loaded_; }

  void Began(const raft::Storage& log) override { log_ = &log; }
  void Attached(const raft::Driver& driver) override {
    driver_ = &driver;
    facts_.process().Attach(driver);
  }
  void Stepping(raft::DriverInput input, const raft::Message* message) override;
  void Heard(const raft::Message& message) override;
  void Rejected(const raft::Error& error) override;
  void Said(const raft::Message& message) override;
  void Wrote(const raft::SnapshotPtr& snapshot,
             std::span<const raft::Entry> entries,
             const raft::HardState* hard_state) override;
  void HandedOut(const raft::Batch& batch) override;
  void Rested(const raft::Glance& glance,
              const raft::ConfState& members) override;

 private:
  const raft::Raft& core() const { return driver_->node().core(); }
  // True if its oldest batch begins with a membership change.
  bool MayWaitForTheLog() const;
  void Open();
  // Closes the step, and opens the next unless the run or the node has ended.
  bool Reopen();
  void BeginCall(const raft::Message& call);
  uint64_t FinishedAppendTasks() const;
  void BeginDurable();
  void BeginFinishing();
  void Close();
  void CheckCauses(NodeMember& member);
  void CheckStallIsReported(const raft::Glance& glance);
  void FollowCompaction(NodeMember& member);

  RunState& run_;
  const raft::NodeId id_;
  const SimExecutor& executor_;
  const NodeDisk& disk_;
  const CheckedMachine& machine_;
  ReadChecks& read_checks_;
  NodeGoals& goals_;
  FactObserver& facts_;
  IdleReplication replication_{run_.events, id_};
  const raft::Storage* log_ = nullptr;
  const raft::Driver* driver_ = nullptr;
  raft::Index loaded_ = 0;
  // For each write that waits, the number of its task in the append worker.
  std::deque<uint64_t> waiting_writes_;
  // Ticks in a row at which a leader's batch waited, and the apply thread's
  // rounds at the last one.
  uint64_t stalled_ticks_ = 0;
  uint64_t apply_rounds_ = 0;
  bool ticked_ = false;  // In this round of the loop.

  // Of the step that is open. The sizes are those before it.
  bool is_open_ = false;
  bool resumes_ = false;  // Its input is kResumeReplication.
  size_t messages_ = 0;
  size_t messages_after_append_ = 0;
  size_t read_states_ = 0;
  size_t applying_ = 0;
  uint64_t applying_payload_ = 0;  // Of the oldest message to the apply thread.
  std::vector<raft::Message> made_;
};

}  // namespace harness::node_sim
