// Replica: one simulated node: the library's driver, the key-value store and a
// simulated disk. The only place in the harness that knows the library's node.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/world/bounded_sessions.h"
#include "harness/world/disk/disk.h"
#include "harness/world/handed_out.h"
#include "harness/world/member.h"
#include "harness/world/output.h"
#include "harness/world/proposal.h"
#include "harness/world/setup.h"
#include "invariants/node_memory.h"
#include "invariants/remember.h"
#include "invariants/view.h"
#include "raft/base/error.h"
#include "raft/base/fingerprint.h"
#include "raft/driver.h"
#include "raft/example/kv/command.h"
#include "raft/example/kv/store.h"
#include "raft/types.h"

namespace harness {

// A value; copies share what they can. After a panic it is down for good.
class Replica final : public Member {
 public:
  // A node with an empty disk, or, for a member that is not `empty`, one that
  // holds the snapshot with which the cluster begins. Up, unless it panics.
  Replica(const Setup& setup, raft::NodeId id, bool empty = false);
  // A node that is broken and has nothing to show.
  Replica(const Setup& setup, raft::NodeId id, const std::string& why_broken);
  Replica(const Replica& other);

  invariants::NodeView View() const override;
  // What the invariants remember of this node: no part of it.
  const invariants::NodeMemory& memory() const { return memory_; }
  // membership() as they saw it last, so that no step has to copy it first.
  // REQUIRES: up().
  const raft::ConfState& shown_membership() const { return *shown_membership_; }
  // True if that, and the work that it is said to have, are as its driver says.
  bool IsShownTruly() const;
  // Ends a step, which must not be looked at afterwards.
  void Remember(const invariants::Step& step, const invariants::Ghost& ghost);
  invariants::DurableView Durable() const;
  const raft::HardState& DurableHardState() const {
    return disk_.durable().hard_state();
  }
  const invariants::Limits& Limits() const override { return limits_; }
  // Keeps the fields of `peers` that describe the peers themselves.
  void Peers(std::vector<invariants::PeerView>& peers) const override;
  bool AwaitsSnapshot(raft::NodeId peer) const override;
  bool checks_quorum() const { return IsIn(setup_.check_quorum); }
  // True on a leader whose lease lets it answer reads alone.
  bool HoldsLease() const;
  // True if it helps nobody else to be elected, for the sake of its leader, or
  // is down and will not when it is up.
  bool Promises() const;
  // True if it may be in a later term than `leader` of `term` alone, and is to
  // say so. REQUIRES: up().
  bool TellsOldLeader(raft::NodeId leader, raft::Term term) const;
  bool reads_by_lease() const { return setup_.lease_reads != 0; }
  // As a leader that is removed or demoted.
  bool steps_down() const { return IsIn(setup_.step_down_on_removal); }
  // The membership at the state machine's place in the log, and the one that
  // the node goes by; nothing while it waits for a snapshot to be installed.
  // REQUIRES: up().
  const raft::ConfState& membership() const override {
    return driver_->conf_state();
  }
  std::optional<raft::ConfState> NodeMembership() const;
  // The one in the snapshot from which the node would restart.
  raft::ConfState SnapshotMembership() const;
  uint64_t UnappliedChanges() const override;
  // How many entries of [low, high) change the membership.
  uint64_t ChangesIn(raft::Index low, raft::Index high) const;
  // See invariants::Step. REQUIRES: up().
  uint64_t ApplyingBytes() const;
  // The term that the disk surely holds at an index.
  std::optional<raft::Term> DurableTermAt(raft::Index index) const;
  uint64_t StateHash() const;
  raft::EntryId LastEntry() const override;
  // LastEntry, also of a node that is down: what its disk surely holds.
  raft::EntryId LogEnd() const;
  std::optional<raft::Term> TermAt(raft::Index index) const override;
  void Entries(raft::Index low, raft::Index high,
               raft::EntryList& entries) const override;
  // The first entry that is not durable yet.
  raft::Index UnstableFrom() const;
  // True if a snapshot waits to be written.
  bool AwaitsRestore() const { return AcceptedSnapshot() != 0; }
  raft::Index AcceptedSnapshot() const;  // Its index, or 0. REQUIRES: up().
  // True if it counts on the vote of `voter`. REQUIRES: up().
  bool CountsVoteOf(raft::NodeId voter) const;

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
  raft::Index applied() const override {
    return driver_ ? driver_->applied() : 0;
  }
  const Disk& disk() const { return disk_; }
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
  bool leads() const override;
  const raft::Configuration& configuration() const override;

  void AddTo(raft::Fingerprint& fingerprint) const override;
  // The same with everything that can make a difference later.
  void AddAllTo(raft::Fingerprint& fingerprint) const {
    AddTo(fingerprint);
    disk_.AddOperations(fingerprint);
  }
  std::string Describe() const override;

 private:
  class Effecter;

  raft::Config ConfigOf(raft::Index applied) const;
  void Start(Output& output, std::optional<uint64_t> fails = std::nullopt);
  raft::Result<void> LoadState(const raft::Payload& image);
  void Settle(Output& output);
  void HearAll(Output& output);
  template <typename Function>
  void Guarded(Output& output, Function function);
  void Break(const std::string& why);
  void Note(const raft::Result<void>& stepped, Output& output);
  bool OldForms() const { return IsIn(setup_.v1_changes); }
  bool IsIn(uint64_t mask) const { return (mask >> (id_ - 1) & 1) != 0; }
  void EndTurn(Output& output);
  void End();
  int FindWork() const;
  invariants::Limits FindLimits() const;

  // replica_threads.cc
  bool HasThreads() const;
  void ApplyInParts(Output& output);
  bool HandOut(Output& output);
  void ApplyHandedOut(Output& output);
  void SkipHandedOut();

  Setup setup_;  // As this node has it.
  invariants::Limits limits_ = FindLimits();
  Disk disk_;
  kv::Store store_;
  uint64_t last_change_ = 0;  // Of the membership changes made so far.
  std::optional<BoundedSessions> sessions_;  // With Setup::sessions_kept.
  std::optional<raft::Driver> driver_;  // Absent while down.
  HandedOut handed_out_;                // With threads; else empty.
  invariants::NodeMemory memory_;
  std::shared_ptr<const raft::ConfState> shown_membership_;
};

}  // namespace harness
