// Calls: makes the clients' calls on one process of a node, and checks the
// answers against the committed log.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <string>
#include <vector>

#include "harness/backends/node/checks/checked_machine.h"
#include "harness/backends/node/checks/core_probe.h"
#include "harness/backends/node/checks/node_goals.h"
#include "harness/backends/node/checks/read_checks.h"
#include "harness/backends/node/operations.h"
#include "harness/backends/node/process.h"
#include "harness/backends/node/run_state.h"
#include "raft/cluster/node/answer.h"
#include "raft/types.h"

namespace harness::node_sim {

class Calls {
 public:
  // The references outlive it, and it outlives the node.
  Calls(RunState& run, raft::NodeId node, Process& process,
        CheckedMachine& machine, ReadChecks& watcher, NodeGoals& goals,
        CoreProbe& probe)
      : run_(run),
        node_(node),
        process_(process),
        machine_(machine),
        watcher_(watcher),
        goals_(goals),
        probe_(probe) {}

  // Proposes the command of a client's call, or runs its query.
  void Send(const Action& action, const harness::Call& sent);
  void Change(raft::ConfChangeV2 change);
  void Transfer(raft::NodeId to);
  void TakeSnapshot() { Begin({.kind = Kind::kSnapshot}); }
  // A line for each open call.
  std::vector<std::string> DescribeOpen() const;

  // The loop has no task left. `ticked`: it has run a task of the timer since
  // the last time.
  void LoopIsIdle(bool ticked);
  // The node has stopped, so every call must have ended.
  void ExpectAllEnded();
  // The process has crashed: later callbacks reach no client.
  void Disconnect() { connected_ = false; }

 private:
  enum class Kind : uint8_t { kCommand, kRead, kChange, kTransfer, kSnapshot };

  // One invocation of the node.
  struct Call {
    Kind kind = Kind::kCommand;
    uint64_t id = 0;                 // The harness's number for it.
    Operation* operation = nullptr;  // Of a command or read.
    raft::ConfChangeV2 change = {};
    raft::NodeId to = raft::kNone;
    uint64_t retries_left = 0;
    size_t committed_before = 0;  // Entries in the oracle's log at the call.
    size_t written_before = 0;    // See CallEntries::Answered.
    uint64_t began_tick = 0;
    uint64_t began_action = 0;
    uint64_t deadline_ticks = 0;
    uint64_t ticks_seen = 0;  // By the loop, after it took the call.
    bool taken = false;
    bool ended = false;
  };

  void NoteRequest(const Action& action, const Operation& operation);
  void Respond(const Call& call, const raft::Answer& answer, uint64_t position);
  // The data of the call's entry; empty if it has none.
  static std::string DataOf(const Call& call);
  void Begin(Call call);
  std::string Describe(const Call& call) const;
  // Runs `check`, and names `call` in the violation that it reports.
  template <typename Check>
  void Checking(const Call& call, const Check& check);
  void Propose(const Call& call, uint64_t ticks, const raft::Done& done);
  void End(Call& call, const raft::Answer& answer);
  void Refused(const Call& call, const raft::Answer& answer);
  const Committed* EntryAt(const raft::EntryId& place) const;
  void CommandApplied(const Call& call, const raft::Answer& answer);
  void ReadAnswered(const Call& call, const raft::Answer& answer);
  void ChangeApplied(const Call& call, const raft::Answer& answer);

  RunState& run_;
  const raft::NodeId node_;
  Process& process_;
  CheckedMachine& machine_;
  ReadChecks& watcher_;
  NodeGoals& goals_;
  CoreProbe& probe_;
  std::deque<Call> calls_;
  std::vector<Call*> open_;  // May also hold calls that have just ended.
  size_t depth_ = 0;         // Of nested callbacks.
  bool connected_ = true;
};

}  // namespace harness::node_sim
