// Peer: all ways between this node and one other.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "raft/base/histogram.h"
#include "raft/cluster/http/net/address.h"
#include "raft/cluster/http/net/loop.h"
#include "raft/cluster/http/peer/identity.h"
#include "raft/cluster/http/peer/outbox.h"
#include "raft/cluster/http/peer/peer_options.h"
#include "raft/cluster/http/peer/post_sender.h"
#include "raft/cluster/http/peer/prober.h"
#include "raft/cluster/http/peer/stream_receiver.h"
#include "raft/cluster/http/peer/stream_sender.h"
#include "raft/cluster/http/web/server.h"
#include "raft/types.h"

namespace raft::http {

// What an operator may want to know.
struct PeerStatus {
  NodeId id = kNone;
  bool hears_us = false;  // On both streams.
  bool heard = false;     // The same of the peer's.
  // Of the last probe; nothing if it failed, or there was none.
  std::optional<std::chrono::microseconds> round_trip = {};
  std::shared_ptr<const Histogram> round_trips = {};  // Of all probes.
  // Of messages, since the peer has this address; over streams and posted.
  uint64_t sent_bytes = 0;
  uint64_t received_bytes = 0;
  // Why the peer is not heard although its address accepts connections, such as
  // a TLS or identity error; otherwise empty.
  std::string rejection = {};
};

// Chooses a way for each message when there is room on it:
//   snapshots           always posted;
//   appends, proposals  the append stream if the peer hears one, else posted;
//   everything else     the message stream if the peer hears one, else posted.
// Bulk data thus never shares a connection with heartbeats and votes.
// Belongs to the loop's thread.
class Peer {
 public:
  Peer(PeerContext& context, NodeId id, const Address& address,
       std::shared_ptr<Outbox> outbox);

  // There may be something in the outbox.
  void Wake();
  // The peer has posted a message of so many bytes.
  void HasPosted(uint64_t bytes) { posted_bytes_ += bytes; }
  // The peer has sent something other than a message.
  void NoteActivity() { silent_for_ = {}; }
  // The peer hears a stream of ours; the one of that kind before is closed.
  void Attach(StreamKind kind, std::unique_ptr<OpenAnswer> answer,
              bool checked = false);
  PeerStatus Status() const;

 private:
  std::optional<Message> NextOnAppendStream();
  std::optional<Message> NextLargeToPost();
  void StreamLost();
  uint64_t ReceivedBytes() const;
  void WatchSilence();

  PeerContext& context_;
  const NodeId id_;
  std::shared_ptr<Outbox> outbox_;
  StreamSender messages_;
  StreamSender appends_;
  // Each with a connection of its own, so that what is quick waits for no bulk.
  PostSender quick_posts_;
  PostSender large_posts_;
  PostSender snapshot_posts_;
  StreamReceiver heard_messages_;
  StreamReceiver heard_appends_;
  Prober prober_;
  uint64_t posted_bytes_ = 0;  // By the peer.
  bool posts_proposal_ = false;  // `large_posts_` has one in flight.
  Waiting turn_ = Waiting::kProposals;  // On the append stream.
  Waiting next_turn_ = Waiting::kAppends;
  Timer silence_{context_.loop};
  Milliseconds silent_for_{0};
  uint64_t watched_bytes_ = 0;  // ReceivedBytes at the last look.
};

}  // namespace raft::http
