// CallResults: compares what a node's methods return with what was requested,
// with the committed log, and with the node's core.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "harness/backends/node/checks/checked_machine.h"
#include "harness/backends/node/checks/core_probe.h"
#include "harness/backends/node/checks/read_checks.h"
#include "harness/backends/node/node_disk.h"
#include "harness/backends/node/process.h"
#include "harness/backends/node/run_state.h"
#include "harness/backends/node/sent_call.h"
#include "raft/cluster/node/answer.h"
#include "raft/cluster/node/applier.h"

namespace harness::node_sim {

// Of one process.
class CallResults {
 public:
  // The references outlive it.
  CallResults(RunState& run, raft::NodeId node, NodeDisk& disk,
              Process& process, CheckedMachine& machine, ReadChecks& reads,
              CoreProbe& probe)
      : run_(run),
        node_(node),
        disk_(disk),
        process_(process),
        machine_(machine),
        reads_(reads),
        probe_(probe) {}

  // `call` has ended with Outcome::kApplied. A client gets its response.
  void Succeeded(const SentCall& call, const raft::Answer& answer);
  // The same for a kCapture.
  void Captured(const SentCall& call, const raft::PictureAt& state);

  // After a round of the loop: the last call of `on_leader_change` is current.
  void CheckReportedLeader();
  // These two call the node, and block.
  void CheckStatus();
  void CheckWaitForLeader(bool has_room);

 private:
  void Respond(const SentCall& call, const raft::Answer& answer,
               uint64_t position);
  // Returns the state machine's position at the query, unless it was wrong.
  std::optional<size_t> CheckQuery(const SentCall& call,
                                   const raft::Answer& answer);
  void CheckLocal(const SentCall& call, std::string_view what,
                  raft::Index index);
  void CommandApplied(const SentCall& call, const raft::Answer& answer);
  void ReadAnswered(const SentCall& call, const raft::Answer& answer);
  void ChangeApplied(const SentCall& call, const raft::Answer& answer);
  void TransferDone(const SentCall& call, const raft::Answer& answer);
  void SnapshotTaken(const SentCall& call, const raft::Answer& answer);
  void Compare(std::string_view what, uint64_t reported, uint64_t actual);

  RunState& run_;
  const raft::NodeId node_;
  NodeDisk& disk_;
  Process& process_;
  CheckedMachine& machine_;
  ReadChecks& reads_;
  CoreProbe& probe_;
};

}  // namespace harness::node_sim
