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

// The version that this release announces; 0.9.0 announces 2. A member writes a
// new format only after every member has announced a version that can read it.
inline constexpr uint64_t kPeerVersion = 3;

// The directory id of a member that starts on a volatile log with entries. The
// log is a copy of the member's earlier one, whose id it has not kept. All
// other directory ids are odd.
inline constexpr uint64_t kCopiedDirectory = 2;

// Whether a member's log has an entry of an elected leader. A peer that sends
// no ids does not report it.
enum class LogUse : uint8_t { kUnknown = 0, kUnused = 1, kUsed = 2 };

// What member `from` tells member `to`. An id that is 0 is not known yet.
struct PeerIdentity {
  NodeId from = kNone;
  NodeId to = kNone;
  // 0: the peer sends no ids (etcd, or IdentityMode::kOff), and only `from`,
  // `to` and `cluster` are set.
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
