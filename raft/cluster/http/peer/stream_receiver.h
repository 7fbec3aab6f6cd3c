// StreamReceiver: our end of a stream that we have opened to hear a peer.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "raft/base/error.h"
#include "raft/cluster/http/checked_blocks.h"
#include "raft/cluster/http/net/address.h"
#include "raft/cluster/http/net/loop.h"
#include "raft/cluster/http/peer/identity.h"
#include "raft/cluster/http/peer/peer_options.h"
#include "raft/cluster/http/web/client.h"
#include "raft/transport/peer_identity.h"
#include "raft/types.h"

namespace raft::http {

// Dials for as long as it lives, whatever happens, and hands on what it hears.
// Belongs to the loop's thread.
class StreamReceiver {
 public:
  StreamReceiver(PeerContext& context, NodeId peer, StreamKind kind,
                 const Address& address);

  // True while the peer speaks.
  bool hears() const { return hears_; }
  // Why the last stream has failed although the peer listens; otherwise empty.
  const std::string& rejection() const { return rejection_; }
  uint64_t heard_bytes() const { return heard_bytes_; }

 private:
  void Dial();
  void SetHears(bool hears);
  Result<void> Look(const Response& head);
  Client::OnBytes Reader();
  Result<void> ReadRefusal(std::string_view bytes);
  // Calls `read` with the bytes that are verified.
  template <typename Read>
  Result<void> Unwrap(std::string_view bytes, const Read& read);
  Result<void> Deliver(Message&& message);
  void HasEnded(const Result<Response>& answer);

  PeerContext& context_;
  const NodeId peer_;
  const StreamKind kind_;
  Client client_;
  Timer redial_;
  bool hears_ = false;
  std::optional<CheckedBlockReader> blocks_;  // If the stream has them.
  PeerIdentity speaker_;      // As it was when the stream began.
  uint64_t heard_bytes_ = 0;  // On all streams.
  std::string refusal_;       // While one is being read.
  std::string rejection_;
  std::string last_problem_;  // Logged already.
};

}  // namespace raft::http
