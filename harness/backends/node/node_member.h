// NodeMember: a simulated raft::Node, as its world and the invariants see it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "harness/world/driven_member.h"
#include "harness/world/setup.h"
#include "raft/base/fingerprint.h"
#include "raft/types.h"

namespace harness::node_sim {

// Whether the other voters are a quorum without a node, in the membership that
// it has durably applied. While a change is being stored, both may be true.
struct StoredQuorum {
  raft::Index applied = 0;  // The highest of any of its processes.
  bool may_have = true;
  bool may_lack = true;
};

// The stored commit index before a start, and that of the state on disk.
struct RaisedCommit {
  raft::Index from = 0;
  raft::Index to = 0;
};

// It reads the driver of the running node. Its abstract disk receives the same
// writes as the node's log, and tells which of them are durable.
class NodeMember final : public DrivenMember {
 public:
  // A node that is down.
  NodeMember(const Setup& setup, raft::NodeId id);

  // Reads `driver` from now on.
  void Follow(const raft::Driver& driver) { shown_driver_ = &driver; }
  // Keeps a copy of the driver, for the worlds that the node leaves behind.
  void Freeze();

  void SetElectionTimeout(uint64_t ticks) { setup_.election_tick = ticks; }
  void Start(const raft::Driver& driver);
  void GoDown();
  // The ticks that were left of its lease promise when it went down.
  uint64_t promise_left() const { return promise_left_; }

  // REQUIRES: up().
  uint64_t uncommitted_bytes() const {
    return driver().node().core().uncommitted_size();
  }

  Disk& mutable_disk() { return disk_; }
  invariants::NodeMemory& mutable_memory() { return memory_; }
  HandedOut& handed_out() { return handed_out_; }
  void HandOutChange(raft::Index index) { last_handed_out_change_ = index; }
  uint64_t& missed_ticks() { return missed_ticks_; }
  // No pending write replaces the entries up to this index.
  raft::Index& untouched() { return untouched_; }
  // The commands that its state machine has applied.
  std::vector<uint64_t>& list() { return list_; }
  std::span<const uint64_t> commands() const override { return list_; }
  // The term before the one in which it started after its last repair, or 0.
  raft::Term& forgotten() { return forgotten_; }
  RaisedCommit& raised_commit() { return raised_commit_; }
  StoredQuorum& stored_quorum() { return stored_quorum_; }
  // A hash of all its inputs so far.
  uint64_t& history() { return history_; }
  // In a run of calls alone, this is all that a fingerprint has.
  void CountCall(uint64_t log_size) { calls_ += 1 + log_size; }
  // Sets the actions that have an effect.
  void SetWork(bool take, bool sync, bool hear, bool apply);
  void SetUnsynced(bool unsynced) { unsynced_ = unsynced; }

  // The oracle compares the state machines.
  uint64_t StateHash() const override { return 1; }
  uint64_t TicksToTimeout() const override;
  uint64_t TicksToBeat() const override {
    return leads() ? setup_.heartbeat_tick : 0;
  }
  bool CanCompact() const override { return up(); }
  size_t unsynced() const override { return 0; }
  uint64_t crash_options() const override;
  uint64_t fail_options() const override;

  bool AwaitsRefill() const override {
    return forgotten_ != 0 && Durable().last_term <= forgotten_;
  }
  bool on_files() const override { return true; }
  size_t unsure() const override { return unsynced_ ? 1 : 0; }
  void AddTo(raft::Fingerprint& fingerprint) const override;
  void AddAllTo(raft::Fingerprint& fingerprint) const override {
    fingerprint.Add(history_);
    AddTo(fingerprint);
  }
  std::shared_ptr<Member> Copy() const override {
    return std::make_shared<NodeMember>(*this);
  }

 private:
  raft::Term forgotten_ = 0;
  RaisedCommit raised_commit_;
  StoredQuorum stored_quorum_;
  uint64_t history_ = 0;
  uint64_t calls_ = 0;
  std::vector<uint64_t> list_;
  raft::Index untouched_ = raft::kUnlimited;
  uint64_t promise_left_ = 0;
  bool unsynced_ = false;  // The process has ended without a power cut.
};

}  // namespace harness::node_sim
