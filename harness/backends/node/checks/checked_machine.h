// CheckedMachine: stands between a node and the workload's state machine. It
// injects failures, checks the threading contract of state_machine.h, and
// passes each call through the oracle.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "harness/backends/node/checks/machine_history.h"
#include "harness/backends/node/checks/oracle.h"
#include "harness/backends/node/checks/stored_state.h"
#include "harness/backends/node/preemption.h"
#include "harness/backends/node/run_state.h"
#include "harness/backends/node/sim_executor.h"
#include "raft/base/error.h"
#include "raft/cluster/state_machine.h"
#include "raft/types.h"

namespace harness::node_sim {

// The text of injected errors and exceptions.
inline constexpr std::string_view kInjected = "injected failure";

// Each failure happens once, at the next call of its kind.
struct MachineFaults {
  bool apply_fails = false;
  bool restore_fails = false;
  bool snapshot_fails = false;
  bool throws = false;  // In Apply, Query or TakePicture.
};

class CheckedMachine final : public raft::StateMachine {
 public:
  struct QueryResult {
    size_t position = 0;
    std::string value;
  };

  // The references outlive it.
  CheckedMachine(RunState& run, raft::NodeId node, const SimExecutor& executor,
                 MachineFaults& faults, StoredState& stored)
      : run_(run),
        executor_(executor),
        faults_(faults),
        stored_(stored),
        instance_{.node = node, .machine = nullptr} {}

  // Creates or opens the workload's state machine, before any other call.
  raft::Result<void> Open();
  void Close() { instance_.machine.reset(); }
  // Shows the commands in the state to the invariants.
  void ListCommands();

  raft::Result<std::string> Apply(const raft::Entry& entry) override;
  bool Accepts(const raft::Entry& entry,
               const raft::ConfChangeV2& change) override;
  raft::Result<std::string> Changed(
      const raft::Entry& entry, const raft::MembershipChange& change) override;
  std::string Query(std::string_view question) override;
  Picture TakePicture() override;
  raft::Result<void> Restore(const raft::Snapshot& snapshot) override;
  raft::Result<void> RestoreFrom(const raft::Snapshot& head,
                                 raft::SnapshotSource& data) override;
  bool RestoresInPieces() const override {
    const Preemption::Shield shield;
    return instance_.machine->RestoresInPieces();
  }
  std::optional<raft::Index> DurableIndex() override;
  raft::Result<void> FlushState() override;
  std::optional<raft::StateDigest> CurrentStateDigest() override;

  raft::StateMachine* inner() const {
    return instance_.machine == nullptr ? nullptr : &instance_.machine->inner();
  }
  // The result of DurableIndex at Open.
  const std::optional<raft::Index>& opened_at() const { return opened_at_; }
  // True after an injected failure that must stop the node.
  bool failed() const { return failed_; }
  Release release() const { return instance_.release; }
  size_t position() const { return instance_.position; }
  // The position at the last TakePicture, FlushState or Restore.
  size_t snapshot_position() const { return snapshot_position_; }
  struct Written {
    size_t position = 0;
    size_t bytes = 0;
  };
  // The last picture whose bytes were written.
  const Written& last_written() const { return last_written_; }
  // The last call of Accepts.
  const invariants::AskedChange& last_asked() const { return last_asked_; }
  // How often Query was called.
  uint64_t queries() const { return queries_; }
  // Returns and forgets the result of a query; nothing if it has not run.
  std::optional<QueryResult> TakeResult(const Operation& query);

 private:
  std::string Name() const { return run_.oracle.Name(instance_); }
  // Returns false if the call is a violation.
  bool MayRun(std::string_view method, WorkerId worker);
  Committed WithWorkloadContext(const raft::Entry& entry,
                                raft::MembershipChange change);
  void AddToList(const Operation& command);
  void CountResult(const std::string& result);
  bool Fails(bool& fault, std::string_view method);
  void MaybeThrow(std::string_view method);
  template <typename Call>
  auto Guarded(std::string_view method, const Call& call,
               std::string_view in_key = {});
  Picture Observed(Picture picture, raft::Result<std::string> at_once);
  raft::Result<void> Load(const raft::Snapshot& snapshot, bool in_pieces);

  RunState& run_;
  const SimExecutor& executor_;
  MachineFaults& faults_;
  StoredState& stored_;
  Instance instance_;
  std::optional<raft::Index> opened_at_;
  std::optional<raft::Error> disk_error_;  // It has ended the last call.
  invariants::AskedChange last_asked_;
  bool failed_ = false;
  size_t snapshot_position_ = 0;
  Written last_written_;
  // The last round of the apply thread that a call of Accepts interrupted.
  std::optional<uint64_t> accepted_in_round_;
  uint64_t queries_ = 0;
  // The bytes of the results since the loop ran last, in this round.
  uint64_t result_bytes_ = 0;
  uint64_t loop_round_ = 0;
  std::optional<uint64_t> restore_round_;    // The loop's, at the last Restore.
  std::map<uint32_t, QueryResult> results_;  // By operation.
};

}  // namespace harness::node_sim
