// What the parts of a peer share: how patient they are, whom they tell.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>

#include "raft/base/logger.h"
#include "raft/cluster/http/net/loop.h"
#include "raft/cluster/http/net/tls.h"
#include "raft/cluster/http/peer/identity.h"
#include "raft/cluster/http/peer/outbox.h"
#include "raft/transport/peer_identity.h"
#include "raft/transport/peer_transport.h"

namespace raft::http {

// Those of the field's peer protocol.
struct PeerTimes {
  Milliseconds progress{5000};   // For connecting, and for some bytes to move.
  Milliseconds heartbeat{1667};  // A stream is silent for no longer.
  Milliseconds redial{100};
  Milliseconds probing{4000};
  // For the answer to a snapshot that was sent as a whole: the other end may
  // still be reading it, and what then counted as failed would come again.
  Milliseconds snapshot_answer{60'000};
  // A peer that is known only from its own X-PeerURLs is forgotten when it has
  // sent nothing for this long, or at most twice as long.
  Milliseconds introduced{5000};
};

struct PeerOptions {
  Identity own;
  // Of a frame on a stream, and of a message that is posted.
  uint64_t frame_bytes_max = 64 << 20;
  // Of a message with a snapshot instead; those are always posted. Protobuf has
  // no longer ones than this.
  uint64_t snapshot_bytes_max = (uint64_t{1} << 31) - 1;
  OutboxLimits outbox;
  PeerTimes times;
  std::shared_ptr<Tls> tls;  // Null: no member has an https address.
  Logger* logger = nullptr;  // Written to on the loop's thread. Null: none.
  // Set by HttpTransport::CarryIdentity. Its cluster id replaces that of `own`.
  IdentityGate* gate = nullptr;
  // Whether messages carry checksums where the peer supports them.
  bool checksums = true;
  // Set by HttpTransport, which counts the calls.
  std::function<void()> on_checksum_mismatch = [] {};
};

// All of it belongs to the loop's thread, and outlives the peers.
struct PeerContext {
  Loop& loop;
  const PeerOptions& options;
  Receiver& receiver;
  bool removal_told = false;
  // Receives the bytes that PeerTransport::BulkBytesFrom counts.
  std::function<void(NodeId, size_t)> on_bulk = [](NodeId, size_t) {};
  // Receives the changes of PeerTransport::CanDial.
  std::function<void(NodeId, bool)> on_dialed = [](NodeId, bool) {};

  // Tells the receiver once.
  void TellRemoved() {
    if (!std::exchange(removal_told, true)) receiver.Removed();
  }
};

}  // namespace raft::http
