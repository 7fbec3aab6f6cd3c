// PeerIdentity: the ids that a transport carries next to a node's messages.
//
// The node decides which peers it accepts
// (raft/cluster/node/identity_keeper.h). A transport only moves the ids and
// calls the IdentityGate.
#pragma once

#include <cstdint>

#include "raft/base/error.h"
#include "raft/types.h"

namespace raft {

// The version that this release announces. A leader writes a new kind of entry
// only after every member has announced a version that can apply it.
inline constexpr uint64_t kPeerVersion = 2;
// The first version with ids, library entries and snapshots in chunks.
inline constexpr uint64_t kPeerVersionWithIds = 1;

// Whether a member's log has an entry of an elected leader. Release 0.4.0 does
// not report it, nor does a member whose store keeps no ids.
enum class LogUse : uint8_t { kUnknown = 0, kUnused = 1, kUsed = 2 };

// What member `from` tells member `to`. An id that is 0 is not known yet.
struct PeerIdentity {
  NodeId from = kNone;
  NodeId to = kNone;
  // 0: the peer sends no ids (Raftproof 0.3.0 or etcd), and only `from`, `to`
  // and `cluster` are set.
  uint64_t version = 0;
  // The cluster id of the transport's protocol; 0 is a valid value.
  uint64_t cluster = 0;
  // True if the sender still has to learn `cluster` from a leader.
  bool joining = false;
  uint64_t founders = 0;   // Hash of the cluster's initial members.
  uint64_t history = 0;    // Random; chosen by the first leader.
  uint64_t directory = 0;  // Random; names the sender's data directory.
  Index published_at = 0;  // The entry that published `directory`.
  // The directory id that the sender has on record for the receiver.
  uint64_t receiver_directory = 0;
  // Set by the receiving transport if the ids came in a response. Otherwise the
  // sender has this member's address on record for the id `to`.
  bool in_response = false;
  // True if the sender's cluster was restored from a backup, or forced.
  bool recovered = false;
  LogUse log = LogUse::kUnknown;

  friend bool operator==(const PeerIdentity&, const PeerIdentity&) = default;
};

// The node's side of the exchange. Thread-safe, and never waits.
class IdentityGate {
 public:
  virtual ~IdentityGate() = default;
  // Returns the ids to send to member `to`, with messages and with refusals.
  virtual PeerIdentity IdentityFor(NodeId to) const = 0;
  // Checks the ids of a request or a response, including a refusal. The error
  // is the reason why nothing may be exchanged with that peer.
  virtual Result<void> Check(const PeerIdentity& peer) = 0;
  // Checks the sender of `message` again, because the node learns ids while a
  // connection is open. Call it before each Receiver::Deliver.
  virtual Result<void> Admit(const PeerIdentity& peer,
                             const Message& message) = 0;
};

}  // namespace raft
