// Guest: the harness's mirror of one node of a subject.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/backends/subject/protocol/protocol.h"
#include "harness/world/member.h"
#include "harness/world/setup.h"
#include "harness/world/world.h"
#include "raft/base/payload.h"

namespace harness::subject {

// The number of a state of one node in a NodeMemo.
using NodeState = uint32_t;

// A disk as a list of opaque records, of which a prefix is durable. A value.
class RecordDisk {
 public:
  const std::vector<raft::Payload>& records() const { return records_; }
  size_t unsynced() const { return records_.size() - durable_; }
  size_t flushes() const { return flushes_.size(); }

  void Write(const raft::Payload& record) { records_.push_back(record); }
  void Sync() { durable_ = records_.size(); }
  // A flush covers the records that were written before it began.
  void BeginFlush() { flushes_.push_back(records_.size()); }
  // Completes the oldest flush. REQUIRES: flushes() > 0.
  void EndFlush() {
    durable_ = std::max(durable_, flushes_.front());
    flushes_.erase(flushes_.begin());
  }
  // Loses all unsynced records but the first `keep`.
  void Crash(uint64_t keep) {
    records_.resize(durable_ + std::min<uint64_t>(keep, unsynced()));
    Sync();
    flushes_.clear();
  }
  void AddStateTo(raft::Fingerprint& hash) const;  // See state_hashes.cc.

 private:
  std::vector<raft::Payload> records_;
  size_t durable_ = 0;
  std::vector<size_t> flushes_;  // The number of records that each covers.
};

// How a status changed a node's log. 0 means that nothing was truncated, or
// appended.
struct LogDelta {
  raft::Index truncated_from = 0;
  raft::Index appended_from = 0;
};

// A value. It holds the last status, the list, the disk, and the events of the
// last reply that are still held back behind a sync.
class Guest final : public Member {
 public:
  // A node that is down.
  Guest(const Setup& setup, raft::NodeId id, uint64_t fail_options);
  Guest(const Guest&) = default;

  // Takes a reply, whose events are then held. REQUIRES: none are held.
  void Receive(std::shared_ptr<const Reply> reply);
  // The last reply until its status has been taken; otherwise null.
  const std::shared_ptr<const Reply>& held() const { return held_; }
  const void* held_output() const override { return held_.get(); }
  // The first event that is held, or null.
  const Event* NextEvent() const;
  void PopEvent() { ++next_event_; }
  // Forgets the held reply.
  void Release();

  // Mirrors a status; the node is then up. `term_before` is the term at
  // status.first - 1, if known. REQUIRES: the status is valid (validate.h).
  LogDelta Update(const Status& status, bool with_log,
                  std::optional<raft::Term> term_before);
  // Takes the node down. It loses its list and its held events.
  void GoDown(bool with_log);
  // Returns the number of earlier starts, and of earlier calls.
  uint64_t CountStart() { return starts_++; }
  uint64_t CountCall() { return calls_++; }
  // Must follow every change of the disk or the held events.
  void FindWork();

  NodeState& memo_state() { return memo_state_; }
  RecordDisk& disk() { return disk_; }
  const RecordDisk& disk() const { return disk_; }
  std::vector<uint64_t>& list() { return list_; }
  std::span<const uint64_t> commands() const override { return list_; }
  // The list's last command came from an `apply`, not from a snapshot.
  void NoteApply() { known_committed_ = list_.size(); }
  uint64_t known_committed() const override { return known_committed_; }
  // The log as last reported, also while the node is down.
  std::span<const LogEntry> log() const { return log_; }
  raft::Index first_index() const { return first_; }
  raft::Index last_index() const { return first_ + log_.size() - 1; }

  bool leads() const override { return view_.role == raft::Role::kLeader; }
  invariants::NodeView View() const override { return view_; }
  raft::Index applied() const override { return view_.applied; }
  uint64_t TicksToTimeout() const override { return up_ ? election_tick_ : 0; }
  uint64_t TicksToBeat() const override {
    return leads() ? heartbeat_tick_ : 0;
  }
  const invariants::Limits& Limits() const override { return limits_; }
  void Peers(std::vector<invariants::PeerView>& peers) const override;
  bool AwaitsSnapshot(raft::NodeId /*peer*/) const override { return false; }
  bool CanCompact() const override { return !list_.empty(); }
  raft::EntryId LastEntry() const override;
  std::optional<raft::Term> TermAt(raft::Index index) const override;
  void Entries(raft::Index low, raft::Index high,
               raft::EntryList& entries) const override;
  const raft::Configuration& configuration() const override { return config_; }
  const raft::ConfState& membership() const override { return membership_; }
  uint64_t UnappliedChanges() const override;
  size_t unsynced() const override { return disk_.unsynced(); }
  uint64_t crash_options() const override { return unsynced() + 1; }
  uint64_t fail_options() const override { return fail_options_; }
  bool on_files() const override { return false; }
  size_t unsure() const override { return 0; }
  void AddTo(raft::Fingerprint& fingerprint) const override;
  void AddAllTo(raft::Fingerprint& hash) const override;
  std::shared_ptr<Member> Copy() const override {
    return std::make_shared<Guest>(*this);
  }
  std::string Describe() const override;

 private:
  LogDelta UpdateLog(const Status& status);
  void UpdateMembership(const Status& status);
  raft::Index EstimateApplied() const;

  uint64_t election_tick_;
  uint64_t heartbeat_tick_;
  uint64_t fail_options_;
  invariants::Limits limits_;
  invariants::NodeView view_;
  raft::Index first_ = 1;
  std::vector<LogEntry> log_;
  std::optional<raft::Term> term_before_ = 0;  // At first_ - 1.
  raft::Configuration config_;
  raft::ConfState membership_;
  bool reports_log_ = false;
  bool reports_voters_ = false;
  std::vector<PeerProgress> peers_;
  std::vector<uint64_t> list_;
  uint64_t known_committed_ = 0;
  RecordDisk disk_;
  std::shared_ptr<const Reply> held_;
  size_t next_event_ = 0;
  uint64_t replies_hash_ = 0;
  uint64_t starts_ = 0;
  uint64_t calls_ = 0;
  NodeState memo_state_ = static_cast<NodeState>(id_);
};

// REQUIRES: the world's members are guests.
inline const Guest& GuestOf(const World& world, raft::NodeId id) {
  return static_cast<const Guest&>(world.member(id));
}

}  // namespace harness::subject
