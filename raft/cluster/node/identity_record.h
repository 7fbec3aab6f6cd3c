// The ids of a member and its cluster, as stored on disk and in the log.
// docs/formats.md describes the formats.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>

#include "raft/base/error.h"
#include "raft/cluster/node/glance.h"
#include "raft/cluster/node/loop/lease_promise.h"
#include "raft/raw_node.h"
#include "raft/types.h"

namespace raft {

// The membership changes that a state machine on disk has refused. After a
// restart its state is past them, so it cannot decide again.
struct RefusedChanges {
  Index since = 0;  // `indexes` has every refusal above this index.
  std::set<Index> indexes = {};
  friend bool operator==(const RefusedChanges&,
                         const RefusedChanges&) = default;
};

// The voters of the newest membership that a member has applied.
struct StoredVoters {
  Index index = 0;  // They are in force from this entry on. 0: not known.
  IdList incoming = {};
  IdList outgoing = {};  // Empty unless joint.
  friend bool operator==(const StoredVoters&, const StoredVoters&) = default;
};

enum class RepairPhase : uint8_t { kNone, kMovingFiles, kCreatingLog };

// The contents of a member's identity file. PeerIdentity explains the ids.
struct IdentityRecord {
  std::optional<uint64_t> cluster = {};  // None: the transport's own.
  bool joining = false;
  uint64_t founders = 0;
  uint64_t directory = 0;
  IdRegistry registry = {};
  std::string stop_reason = {};  // One line. Not empty: the member never runs.
  bool recovered = false;
  LeasePromise promise = {};  // The longest that a peer may still rely on.
  std::optional<RefusedChanges> state_on_disk = {};  // None: it is in memory.
  Term term_bound = 0;  // No stored term is higher. 0: not known.
  Term term_floor = 0;  // The bound at the last repair: see Config::term_floor.
  RepairPhase repair = RepairPhase::kNone;
  // The repairs with floors up to this one have ended, by a refill or a force.
  Term refilled = 0;
  StoredVoters voters = {};  // Only with a `term_bound`.
  friend bool operator==(const IdentityRecord&,
                         const IdentityRecord&) = default;
};

std::string EncodeIdentityRecord(const IdentityRecord& record);
// kBadBytes if `bytes` are corrupt or have a newer format.
Result<IdentityRecord> DecodeIdentityRecord(std::string_view bytes);

// Returns the record for a copy of the log of `source`. It names the cluster
// but no member, and gets a directory id at its first start.
IdentityRecord IdentityOfCopy(const IdentityRecord& source);

// The subdirectory of the snapshot directory with the files that the repair
// with this floor has set aside.
std::string SetAsideName(Term floor);

// True if `data` has the prefix that is reserved for the library's entries.
bool IsLibraryEntry(std::string_view data);
// Returns the data of a library entry that carries `registry`.
std::string EncodeRegistryEntry(const IdRegistry& registry);
// kBadBytes for anything else, such as the entry of a newer version.
Result<IdRegistry> DecodeRegistryEntry(std::string_view data);

// Returns a hash of the founders' ids and, if `with_contexts`, their contexts.
// It is never 0, ignores their order, and is the same in every release.
uint64_t HashOfFounders(std::span<const Peer> founders, bool with_contexts);
// Returns an id for `purpose`. It is the same in every release, because the
// members of one cluster may restore separately.
uint64_t DerivedId(std::string_view purpose, uint64_t from);

}  // namespace raft
