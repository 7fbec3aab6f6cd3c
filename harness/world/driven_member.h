// DrivenMember: a member that runs this library, seen through its driver and the
// abstract disk. The invariants see the core and the threaded node in this form.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/world/disk/disk.h"
#include "harness/world/member.h"
#include "harness/world/setup.h"
#include "invariants/node_memory.h"
#include "invariants/remember.h"
#include "invariants/view.h"
#include "raft/driver.h"
#include "raft/types.h"

namespace harness {

// What the apply thread of a simulated node has, and has not applied.
struct HandedOut {
  struct Batch {
    raft::EntryList entries;            // None if a snapshot came meanwhile.
    raft::Index accepted_snapshot = 0;  // When it was handed out.
  };
  std::vector<Batch> batches;  // The oldest first.
};

// A copy has a driver of its own, which reads the copy's disk.
class DrivenMember : public Member {
 public:
  invariants::NodeView View() const final;
  // The cluster configuration as this node has it.
  const Setup& setup() const { return setup_; }
  // What the invariants remember of this node: no part of it.
  const invariants::NodeMemory& memory() const { return memory_; }
  // membership() as they saw it last, so that no step has to copy it first.
  // REQUIRES: up().
  const raft::ConfState& shown_membership() const { return *shown_membership_; }
  // Ends a step, which must not be looked at afterwards.
  void Remember(const invariants::Step& step, const invariants::Ghost& ghost);
  invariants::DurableView Durable() const;
  const raft::HardState& DurableHardState() const {
    return disk_.durable().hard_state();
  }
  const invariants::Limits& Limits() const final { return limits_; }
  // Keeps the fields of `peers` that describe the peers themselves.
  void Peers(std::vector<invariants::PeerView>& peers) const final;
  bool AwaitsSnapshot(raft::NodeId peer) const final;
  bool checks_quorum() const { return IsIn(setup_.check_quorum); }
  // True on a leader whose lease lets it answer reads alone.
  bool HoldsLease() const;
  // True while its core has missed ticks. It gets them before the next read, so
  // its lease means nothing meanwhile.
  bool clock_lags() const { return missed_ticks_ != 0; }
  // True if nothing is left to be taken, written, sent or applied.
  bool IsIdle() const { return threaded_ ? !driver().HasWork() : !HasWork(); }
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
  const raft::ConfState& membership() const final {
    return up() ? driver().conf_state() : *shown_membership_;
  }
  std::optional<raft::ConfState> NodeMembership() const;
  // The one in the snapshot from which the node would restart.
  raft::ConfState SnapshotMembership() const;
  uint64_t UnappliedChanges() const final;
  // How many entries of [low, high) change the membership.
  uint64_t ChangesIn(raft::Index low, raft::Index high) const;
  // See invariants::Step. REQUIRES: up().
  uint64_t ApplyingBytes() const;
  // The term that the disk surely holds at an index.
  std::optional<raft::Term> DurableTermAt(raft::Index index) const;
  // Of the state machine. Never 0.
  virtual uint64_t StateHash() const = 0;
  raft::EntryId LastEntry() const final;
  // LastEntry, also of a node that is down: what its disk surely holds.
  raft::EntryId LogEnd() const;
  std::optional<raft::Term> TermAt(raft::Index index) const final;
  void Entries(raft::Index low, raft::Index high,
               raft::EntryList& entries) const final;
  // The first entry that is not durable yet.
  raft::Index UnstableFrom() const;
  // True if a snapshot waits to be written.
  bool AwaitsRestore() const { return AcceptedSnapshot() != 0; }
  raft::Index AcceptedSnapshot() const;  // Its index, or 0. REQUIRES: up().
  // True if it counts on the vote of `voter`. REQUIRES: up().
  bool CountsVoteOf(raft::NodeId voter) const;
  raft::Index applied() const final { return up() ? driver().applied() : 0; }
  const Disk& disk() const { return disk_; }
  bool leads() const final;
  const raft::Configuration& configuration() const final;
  std::string Describe() const final;
  // REQUIRES: up().
  const raft::Driver& driver() const { return *shown_driver_; }

 protected:
  DrivenMember(const Setup& setup, raft::NodeId id, const Disk& disk);
  DrivenMember(const DrivenMember& other);

  bool IsIn(uint64_t mask) const { return (mask >> (id_ - 1) & 1) != 0; }

  Setup setup_;
  Disk disk_;
  std::optional<raft::Driver> driver_;
  // `driver_`, or that of a raft::Node. Null while down.
  const raft::Driver* shown_driver_ = nullptr;
  HandedOut handed_out_;  // With threads; else empty.
  invariants::NodeMemory memory_;
  std::shared_ptr<const raft::ConfState> shown_membership_;
  // A membership change counts as applied once a raft::Node has handed it out.
  raft::Index last_handed_out_change_ = 0;
  uint64_t missed_ticks_ = 0;

 private:
  invariants::Limits FindLimits() const;

  bool threaded_ = setup_.drive == static_cast<uint64_t>(Drive::kNode);
  invariants::Limits limits_ = FindLimits();
};

}  // namespace harness
