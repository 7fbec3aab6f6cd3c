// RunningMember: one process of a real Node that is its cluster's only voter.
// It makes calls, and panics if one fails without a cause.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>

#include "harness/backends/node/process.h"
#include "harness/wal/member/member_host.h"
#include "harness/wal/member/member_setup.h"
#include "harness/wal/member/text_machine.h"
#include "harness/wal/member/write_model.h"
#include "raft/cluster/node/answer.h"

namespace harness::member {

// A snapshot file, and the state in it.
struct Backup {
  std::string bytes;
  std::string state;
  raft::EntryId place;
};

class RunningMember {
 public:
  // The references outlive it. Destroying it kills the process.
  RunningMember(MemberHost& host, const MemberSetup& setup,
                TextMachine& machine, WriteModel& model);

  // Starts the node, and waits until it serves a read.
  raft::Result<void> Start();
  // Ends the node as a program does when it exits.
  void Stop();

  void Propose(uint64_t bytes);
  void Change();
  void TakeSnapshot();
  void MakeInvalidCalls();
  // Returns nothing after a fault.
  std::optional<Backup> WriteBackup();
  void RunOneWorker();
  void Drain();
  // Lets a second or more pass, and checks the idle node.
  void Tick();

  // Judges the calls that have ended. Returns false if the node has stopped.
  bool Inspect();
  // True if the process has met neither a fault nor a full disk.
  bool IsHealthy() const { return !host_.HasFailed() && !was_limited_; }
  const node_sim::Process& process() const { return process_; }

 private:
  // Why a call may be refused in a healthy process.
  struct OpenCall {
    std::string_view name;
    const std::optional<raft::Answer>* answer = nullptr;
    raft::Reason may_meet = raft::Reason::kNone;
    raft::Reason must_meet = raft::Reason::kNone;
  };

  raft::Done Expect(OpenCall call, std::optional<raft::Answer>& answer);
  raft::Done Expect(OpenCall call) {
    return Expect(call, answers_.emplace_back());
  }
  void Judge(const OpenCall& call, const raft::Answer& answer) const;
  void CheckIdle();

  MemberHost& host_;
  const MemberSetup& setup_;
  TextMachine& machine_;
  WriteModel& model_;
  std::deque<std::optional<raft::Answer>> answers_;  // Other than of writes.
  std::deque<OpenCall> open_;
  bool was_limited_ = false;
  bool has_changed_ = false;   // Since the last Drain.
  node_sim::Process process_;  // Last, because its end runs the callbacks.
};

}  // namespace harness::member
