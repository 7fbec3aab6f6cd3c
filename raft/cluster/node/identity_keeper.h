// IdentityKeeper: knows the ids of a member and its cluster, and refuses peers
// whose ids differ. docs/operations.md describes the checks.
#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>

#include "raft/base/error.h"
#include "raft/base/mutex.h"
#include "raft/cluster/node/glance.h"
#include "raft/cluster/node/identity_record.h"
#include "raft/cluster/node/loop/lease_promise.h"
#include "raft/cluster/node/node_options.h"
#include "raft/transport/peer_identity.h"
#include "raft/types.h"

namespace raft {

// Returns the record that a member starts with. `stored` is the result of
// LogStore::identity, and `fresh_log` is true if the log has no entries.
// `directory` is the id of a directory that has none yet. An error is the
// reason why the member must not start.
Result<IdentityRecord> InitialIdentity(const NodeOptions& options,
                                       const std::optional<std::string>& stored,
                                       bool fresh_log, uint64_t directory);

// Thread-safe. It does no I/O and draws no random numbers. The transport calls
// the IdentityGate functions, and the node's loop calls the others.
class IdentityKeeper : public IdentityGate {
 public:
  // A refusal is reported for `refusal_ticks` after it was last repeated.
  IdentityKeeper(NodeId self, IdentityRecord record, uint64_t refusal_ticks);

  // Called once if the transport carries ids; `cluster` is its cluster id.
  // kBadConfig if that id `is_explicit` and the directory has another one.
  Result<void> Enable(uint64_t cluster, bool is_explicit);
  // `unused`: the log has no entry of an elected leader, so nothing is lost if
  // the member stops by mistake.
  void SetUnused(bool unused);

  PeerIdentity IdentityFor(NodeId to) const override;
  Result<void> Check(const PeerIdentity& peer) override;
  Result<void> Admit(const PeerIdentity& peer, const Message& message) override;

  // Applies a committed library entry. kBadBytes if its kind is unknown.
  Result<void> Apply(const Entry& entry);
  // Sets the membership that is in force from entry `index` on.
  void SetMembers(const ConfState& members, Index index);
  // A snapshot replaces library entries too, so its message carries the
  // registry. These two write and read that context; empty: nothing to carry.
  std::string SnapshotContext() const;
  void TakeSnapshotContext(std::string_view context);

  // Returns the entry that a leader should propose now, if any. `history` is
  // the random id for a cluster that has none.
  std::optional<std::string> Proposal(uint64_t history) const;

  // Replaces the lease promise that the identity file holds.
  void SetPromise(const LeasePromise& promise);
  Term term_bound() const;
  // Returns the identity file, which the caller must save.
  std::string SetTermBound(Term bound);
  // Stores the voters of the last SetMembers, unless newer ones are stored. The
  // first ones wait for a disk that `has_room`. True if the file has changed.
  bool StoreVoters(bool has_room);
  // The floor of the last repair that has ended.
  Term refilled() const;
  void SetRefilled();
  // True while this member is unused, and a member on its list reports a
  // restored or forced cluster. An election would start an empty cluster beside
  // the one that has the data.
  bool DefersToRecovery() const;

  // The refusals of a state machine on disk. Old ones before `first`, the log's
  // first index, are dropped. REQUIRES: the record has `state_on_disk`.
  void AddRefusedChange(Index index, Index first);
  bool IsRefusedChange(Index index) const;

  // Stops the member for good, because of `evidence`.
  void StopForGood(const std::string& evidence);
  // Empty unless the member must stop.
  std::string StopReason() const;
  // Returns the identity file if it has changed since the last call.
  std::optional<std::string> TakeUnsaved();

  void Tick();
  // The recent refusals, as one line; empty if there are none.
  std::string Refusals() const;
  IdentityStatus Status() const;

 private:
  // What a peer has sent last.
  struct Contact {
    uint64_t version = 0;
    uint64_t directory = 0;
    bool acknowledged = false;  // It has stored entries in that directory.
  };

  // REQUIRES for all of these: mutex_ is held.
  Result<void> CheckLocked(const PeerIdentity& peer);
  PeerIdentity IdentityForLocked(NodeId to) const;
  std::string DirectoryMismatch(const PeerIdentity& peer) const;
  void StopLocked(const std::string& evidence);
  void Learn(const PeerIdentity& peer, const Message& message);
  bool ShowsWipe(const PeerIdentity& peer, bool same_cluster) const;
  Contact ContactOf(NodeId id) const;
  Index PublishedAt() const;
  uint64_t ClusterId() const;

  const NodeId self_;
  const uint64_t refusal_ticks_;
  mutable Mutex mutex_{"IdentityKeeper"};  // Guards everything below.
  IdentityRecord record_;
  bool unsaved_ = false;
  bool unused_ = false;
  uint64_t defer_ticks_ = 0;
  std::optional<uint64_t> transport_cluster_;  // None: not enabled.
  std::set<NodeId> members_;
  StoredVoters voters_;              // Those among `members_`.
  std::map<NodeId, Contact> peers_;  // Members, and peers that may become one.
  std::map<std::string, uint64_t> refusals_;  // Reason, and ticks left.
};

}  // namespace raft
