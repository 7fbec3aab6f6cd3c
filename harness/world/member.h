// Member: one node of a simulated cluster, as strategies and the viewer see it.
//
// A DrivenMember runs this library, and a Guest mirrors a node of a subject.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "invariants/view.h"
#include "raft/base/fingerprint.h"
#include "raft/tracker/tracker.h"
#include "raft/types.h"

namespace harness {

// Owned by the worlds that share it. Strategies query every node before every
// action, so the most frequent queries are not virtual.
class Member {
 public:
  virtual ~Member() = default;
  Member& operator=(const Member&) = delete;

  raft::NodeId id() const { return id_; }
  bool up() const { return up_; }
  // True if the node has panicked and cannot be restarted.
  bool broken() const { return broken_ != nullptr; }
  // The text of the panic. REQUIRES: broken().
  const std::string& why_broken() const { return *broken_; }

  // The pending work, by the action that performs it (harness/action/work.h).
  bool CanTake() const { return (work_ & kTake) != 0; }
  bool CanSync() const { return (work_ & kSync) != 0; }
  bool CanHear() const { return (work_ & kHear) != 0; }
  bool CanApply() const { return (work_ & kApply) != 0; }
  bool HasWork() const { return work_ != 0; }

  virtual bool leads() const = 0;
  virtual invariants::NodeView View() const = 0;
  virtual raft::Index applied() const = 0;
  // Ticks left to the election timeout, and on a leader to the heartbeat.
  virtual uint64_t TicksToTimeout() const = 0;
  virtual uint64_t TicksToBeat() const = 0;
  virtual const invariants::Limits& Limits() const = 0;
  // Overwrites `peers` with a leader's replication progress. Empty on others.
  virtual void Peers(std::vector<invariants::PeerView>& peers) const = 0;
  // True on a leader that waits for the outcome of a snapshot sent to `peer`.
  virtual bool AwaitsSnapshot(raft::NodeId peer) const = 0;
  // True if a snapshot would cover more entries than the previous one.
  virtual bool CanCompact() const = 0;

  // The log and the membership. REQUIRES: up().
  virtual raft::EntryId LastEntry() const = 0;
  virtual std::optional<raft::Term> TermAt(raft::Index index) const = 0;
  // Appends the entries of [low, high) that the log holds.
  virtual void Entries(raft::Index low, raft::Index high,
                       raft::EntryList& entries) const = 0;
  // The configuration that the node uses, and the one at its applied index.
  virtual const raft::Configuration& configuration() const = 0;
  virtual const raft::ConfState& membership() const = 0;
  // The number of membership changes in the log that are not applied.
  virtual uint64_t UnappliedChanges() const = 0;

  // The commands that it has applied. Empty with Capability::kAppliedIndex.
  virtual std::span<const uint64_t> commands() const { return {}; }
  // How many of those it has shown to know as committed, by applying the last.
  virtual uint64_t known_committed() const { return 0; }

  // Identifies the output that waits for the action `sync`. Null: none does.
  virtual const void* held_output() const { return nullptr; }

  // The number of writes that a crash may lose.
  virtual size_t unsynced() const = 0;
  // The options of the actions `crash` and `fail` that have distinct effects
  // are those below these numbers. Both are at least 1.
  virtual uint64_t crash_options() const = 0;
  virtual uint64_t fail_options() const = 0;

  // True from a repair until its log has an entry of a later term.
  virtual bool AwaitsRefill() const { return false; }
  // True if a write is about to fail, and the node with it.
  virtual bool disk_fails() const { return false; }
  // True with the I/O mode `disk`.
  virtual bool on_files() const = 0;
  // With that mode, the sectors and directory entries that a crash may lose.
  virtual size_t unsure() const = 0;

  virtual void AddTo(raft::Fingerprint& fingerprint) const = 0;
  // For the model checker: all that can influence the node's future, and a copy
  // that later actions leave unchanged.
  virtual void AddAllTo(raft::Fingerprint& fingerprint) const = 0;
  virtual std::shared_ptr<Member> Copy() const = 0;
  // One line: role, term, log and membership.
  virtual std::string Describe() const = 0;

 protected:
  static constexpr int kTake = 1, kSync = 2, kHear = 4, kApply = 8;

  explicit Member(raft::NodeId id) : id_(id) {}
  Member(const Member&) = default;

  raft::NodeId id_;
  bool up_ = false;
  int work_ = 0;  // A set of kTake, kSync, kHear and kApply.
  std::shared_ptr<const std::string> broken_;
};

}  // namespace harness
