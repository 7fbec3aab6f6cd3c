// Calls: makes the calls on one process of a node, and checks that each ends
// once, in time, and within the limits. CallResults judges their results.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "harness/action/host_parts.h"
#include "harness/backends/node/checks/call_results.h"
#include "harness/backends/node/checks/core_probe.h"
#include "harness/backends/node/checks/fact_observer.h"
#include "harness/backends/node/checks/node_goals.h"
#include "harness/backends/node/checks/read_checks.h"
#include "harness/backends/node/operations.h"
#include "harness/backends/node/process.h"
#include "harness/backends/node/run_state.h"
#include "harness/backends/node/sent_call.h"
#include "raft/cluster/node/answer.h"
#include "raft/types.h"

namespace harness::node_sim {

class Calls {
 public:
  // The references outlive it, and it outlives the node. `settings` are those
  // of the process. `may_have_stopped` is as in FailedCall.
  Calls(RunState& run, const Settings& settings, raft::NodeId node,
        Process& process, ReadChecks& watcher, NodeGoals& goals,
        CoreProbe& probe, CallResults& results, FactObserver& facts,
        std::function<bool()> may_have_stopped)
      : run_(run),
        settings_(settings),
        node_(node),
        process_(process),
        watcher_(watcher),
        goals_(goals),
        probe_(probe),
        results_(results),
        facts_(facts),
        may_have_stopped_(std::move(may_have_stopped)) {}

  // Proposes the command of a client's call, or runs its query.
  void Send(const Action& action, const harness::Call& sent);
  void Change(raft::ConfChangeV2 change);
  void Transfer(raft::NodeId to);
  void TakeSnapshot() { Begin({.kind = Kind::kSnapshot}); }
  // `key` selects the query.
  void ReadLocally(uint64_t key);
  void Capture() { Begin({.kind = Kind::kCapture}); }
  void WaitForLeader();
  // The next call with a blocking form uses it, if `may_block` is true by then.
  // Returns false if that was already so.
  bool BlockNext(std::function<bool()> may_block) {
    return std::exchange(may_block_, std::move(may_block)) == nullptr;
  }
  CallCounts Count() const { return {CountOpen(), undisturbed_timeouts_}; }
  bool HasOpenRead() const;
  // A line for each open call.
  std::vector<std::string> DescribeOpen() const;

  // The loop has no task left. `ticked`: it has run a task of the timer since
  // the last time.
  void LoopIsIdle(bool ticked);
  // No worker has a task.
  void CheckIdle();
  // The node has stopped, so every call must have ended.
  void ExpectAllEnded();
  // The process has crashed: later callbacks reach no client.
  void Disconnect() { connected_ = false; }

 private:
  using Call = SentCall;
  using Kind = SentCall::Kind;

  void NoteRequest(const Action& action, const Operation& operation);
  // The data of the call's entry; empty if it has none.
  static std::string DataOf(const Call& call);
  size_t EntryBytesMax(const Call& call) const;
  void Begin(Call call);
  void NoteCircumstances(Call& call);
  std::string Describe(const Call& call) const;
  // Runs `check`, and names `call` in the violation that it reports.
  template <typename Check>
  void Checking(const Call& call, const Check& check);
  bool IsIdempotent(const Call& call) const;
  void NoteProposal(const Call& call);
  void Propose(const Call& call, const raft::Done& done);
  void Invoke(Call& call, const raft::Done& done);
  raft::Answer InvokeAndWait(const Call& call);
  size_t CountOpen() const;
  void End(Call& call, const raft::Answer& answer);
  void CheckLimits(const Call& call, const raft::Answer& answer);
  void CheckCause(const Call& call, const raft::Answer& answer);
  void Refused(const Call& call, const raft::Answer& answer);

  RunState& run_;
  const Settings& settings_;
  const raft::NodeId node_;
  Process& process_;
  ReadChecks& watcher_;
  NodeGoals& goals_;
  CoreProbe& probe_;
  CallResults& results_;
  FactObserver& facts_;
  const std::function<bool()> may_have_stopped_;
  std::deque<Call> calls_;
  std::vector<Call*> open_;         // May also hold calls that have just ended.
  size_t depth_ = 0;                // Of nested callbacks.
  const Call* invoking_ = nullptr;  // Its callback form has not returned yet.
  bool is_blocked_ = false;         // A caller waits. `open_` lacks its call.
  std::function<bool()> may_block_;
  uint64_t undisturbed_timeouts_ = 0;
  bool connected_ = true;
};

}  // namespace harness::node_sim
