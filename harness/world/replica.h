// Replica: one simulated node: the library's driver, the key-value store and a
// simulated disk.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/world/bounded_sessions.h"
#include "harness/world/driven_member.h"
#include "harness/world/output.h"
#include "harness/world/replica_bytes.h"
#include "harness/world/setup.h"
#include "raft/base/error.h"
#include "raft/base/fingerprint.h"
#include "raft/driver.h"
#include "raft/example/kv/command.h"
#include "raft/example/kv/store.h"
#include "raft/types.h"

namespace harness {

// A value; copies share what they can. After a panic it is down for good.
class Replica final : public DrivenMember {
 public:
  // A node with an empty disk, or, for a member that is not `empty`, one that
  // holds the snapshot with which the cluster begins. Up, unless it panics.
  Replica(const Setup& setup, raft::NodeId id, bool empty = false,
          raft::Logger* logger = nullptr);
  // A node that is broken and has nothing to show.
  Replica(const Setup& setup, raft::NodeId id, const std::string& why_broken);
  Replica(const Replica& other) = default;

  raft::Logger* logger() const { return logger_; }

  // True if shown_membership(), and the work that it is said to have, are as its
  // driver says.
  bool IsShownTruly() const;
  uint64_t StateHash() const override;

  // Inputs. Each does what the drive says of what follows.
  void Deliver(raft::Message&& message, Output& output);
  // Up to `count` ticks, until a campaign or a heartbeat has happened.
  void Tick(uint64_t count, Output& output);
  uint64_t TicksToTimeout() const override;
  uint64_t TicksToBeat() const override;
  void Propose(const kv::Command& command, Output& output);
  // All in one message.
  void Propose(std::span<const Proposal> proposals, Output& output);
  void Change(const raft::ConfChangeV2& change, Output& output);
  void Read(const CallId& call, Output& output);
  // Work of the drives but atomic; nothing if there is none.
  void Take(Output& output);
  void Sync(Output& output);
  void Hear(Output& output);
  void Apply(Output& output);
  void Transfer(raft::NodeId to, Output& output);
  void Forget(Output& output);
  void Campaign(Output& output);
  void Report(raft::NodeId peer, bool well, Output& output);
  void Unreachable(raft::NodeId peer, Output& output);
  // Makes a snapshot and forgets the log before it but for `keep` entries.
  void Compact(uint64_t keep, Output& output);
  // What becomes of the disk is said there. The oldest write that waits fails,
  // with all behind it, and the node stops; or something fails later.
  void Fail(uint64_t keep, Output& output);
  void Fill(uint64_t bytes, Output& output);
  void Crash(uint64_t keep, Output& output);
  void Kill(Output& output);
  // With `fails` above 0 and the drive `disk` a call on its files fails meanwhile,
  // that of FileDisk::Fail(fails - 1), and it may stay down.
  void Restart(Output& output, uint64_t fails = 0);

  const kv::Store& store() const { return store_; }
  size_t unsynced() const override { return disk_.unsynced(); }
  uint64_t crash_options() const override { return disk_.ends(); }
  uint64_t fail_options() const override { return disk_.failures(); }
  bool disk_fails() const override { return disk_.failing(); }
  bool on_files() const override { return disk_.on_files(); }
  size_t unsure() const override { return disk_.unsure(); }
  bool CanCompact() const override {
    return up() && driver_->applied() > (*disk_.storage().Snapshot())->index;
  }
  bool CanFail() const {
    return up() && !disk_.failing() && (CanSync() || disk_.CanFailLater());
  }

  void AddTo(raft::Fingerprint& fingerprint) const override;
  // The same with everything that can make a difference later.
  void AddAllTo(raft::Fingerprint& fingerprint) const override {
    AddTo(fingerprint);
    disk_.AddOperations(fingerprint);
  }
  std::shared_ptr<Member> Copy() const override;

 private:
  class Effecter;

  void Start(Output& output, std::optional<uint64_t> fails = std::nullopt);
  raft::Result<void> LoadState(const raft::Payload& image);
  void Settle(Output& output);
  void HearAll(Output& output);
  template <typename Function>
  void Guarded(Output& output, Function function);
  void Break(const std::string& why);
  void Note(const raft::Result<void>& stepped, Output& output);
  bool OldForms() const { return IsIn(setup_.v1_changes); }
  void EndTurn(Output& output);
  bool HasFailed() const {
    return driver_->halted() || driver_->node().failure() != nullptr;
  }
  // These return false if the process has to end.
  bool TurnDisk(Output& output);
  bool ResumeReplication(Output& output);
  void End();
  int FindWork() const;

  // replica_threads.cc
  bool HasThreads() const;
  void ApplyInParts(Output& output);
  bool HandOut(Output& output);
  void ApplyHandedOut(Output& output);
  void SkipHandedOut();

  kv::Store store_;
  uint64_t last_change_ = 0;  // Of the membership changes made so far.
  std::optional<BoundedSessions> sessions_;  // With Setup::sessions_kept.
  raft::Logger* logger_ = nullptr;
};

}  // namespace harness
