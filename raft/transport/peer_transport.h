// PeerTransport: a transport between processes, as a cluster's node needs one:
// it also brings in what peers send, says what it could not do, and learns who
// the members are while it runs. raft/cluster/http/peer/http_transport.h is the
// field's; a test's own may hand messages over inside a process.
// harness/conformance/peer_transport.h tests an implementation.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "raft/base/error.h"
#include "raft/transport/peer_identity.h"
#include "raft/transport/transport.h"
#include "raft/types.h"

namespace raft {

// Who hears of a transport: the node. Called from a thread of the transport's,
// one call at a time, between the beginning of Start and the end of Stop. Each
// call must return at once, for all peers wait for it: put into the node's
// queue what it says. In particular it must not wait for a thread that may be
// calling the transport's Start or Stop; it may call all else of the transport.
class Receiver {
 public:
  virtual ~Receiver() = default;
  // A message for this node. Not checked: it may come from somebody unknown or
  // removed, twice, or late, and RawNode::Step judges it. An error says that it
  // was not taken (a full queue, a node that stops); its sender is told so
  // where that is possible, and for a snapshot it is.
  virtual Result<void> Deliver(Message&& message) = 0;
  // Messages to `id` were lost: RawNode::ReportUnreachable.
  virtual void Unreachable(NodeId id) = 0;
  // The end of each snapshot that was sent: RawNode::ReportSnapshot, with
  // kFinished if it `arrived`, else kFailed. A failure may be said without one.
  // `arrived` means that the peer's Deliver took it, not that it is durable.
  virtual void SnapshotEnded(NodeId id, bool arrived) = 0;
  // A peer says that this node was removed from the cluster. Said once. It is
  // for people and for an orderly end: nothing rests on it.
  virtual void Removed() = 0;
};

// The longest encoded messages that a transport's receiver accepts.
struct TransportLimits {
  uint64_t message_bytes_max = kUnlimited;
  uint64_t snapshot_bytes_max = kUnlimited;  // Of a message with a snapshot.
  // True if the transport never duplicates a message. Only then can a leader
  // tell a follower that a forwarded proposal will never be applied.
  bool delivers_at_most_once = false;
};

// All calls from any thread. Send, SetMember and RemoveMember never wait.
class PeerTransport : public Transport {
 public:
  // Begins to listen, and to tell `receiver`, which outlives Stop. An error, if
  // it cannot listen, names the address. REQUIRES: first of all, and once.
  virtual Result<void> Start(Receiver& receiver) = 0;
  // From now on `id` is a member at `address`: messages to it are sent there,
  // and its own are taken. An address that changes drops what was on its way to
  // the old one. Call it for each member that a snapshot names and for each
  // membership change that adds or updates one, when it is applied; what is
  // said twice, or of this node itself, changes nothing. kBadConfig if the
  // address is none; kStopped.
  virtual Result<void> SetMember(NodeId id, std::string_view address) = 0;
  // From now on `id` is removed: nothing is sent to it, and when it calls it
  // hears that it was removed, until it is set again. Call it once the change
  // is applied and Glance::membership_complete is true, because the cluster may
  // need the removed member's vote until then.
  virtual void RemoveMember(NodeId id) = 0;
  // Closes all connections, drops what was not sent, and returns when the
  // receiver will not be called any more. Waits for the call on the receiver
  // that is under way, and for nothing else. From then on Send drops what it
  // gets. A second Stop does nothing.
  virtual void Stop() = 0;
  // Called before Start. A transport that carries ids sends those of `gate`,
  // which outlives Stop, and delivers only what the gate admits. It returns its
  // configured cluster id (0 if its protocol has none). Other transports return
  // nothing, and Node::Start takes them only with IdentityMode::kOff. A wrapper
  // forwards this call.
  virtual std::optional<uint64_t> CarryIdentity(IdentityGate& /*gate*/) {
    return std::nullopt;
  }
  // The node keeps its messages within these. A wrapper forwards this call.
  virtual TransportLimits limits() const { return {}; }
  // Returns a count that grows while the bytes of an incomplete append, or of a
  // snapshot, arrive from `id`. Followers report it, so that a leader can tell
  // a slow link from one that hangs. Returns nothing if the transport cannot
  // count. It never waits. A wrapper forwards this call.
  virtual std::optional<uint64_t> BulkBytesFrom(NodeId /*id*/) const {
    return std::nullopt;
  }
  // False while this node cannot connect to the address of `id`. Only a
  // transport that also sends over the connections that its peers open needs
  // it: such a peer may follow the log, and yet never get a snapshot. It never
  // waits. A wrapper forwards this call.
  virtual bool CanDial(NodeId /*id*/) const { return true; }
};

}  // namespace raft
