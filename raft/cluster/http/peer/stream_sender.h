// StreamSender: our end of a stream that a peer has opened to hear us.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "raft/cluster/http/append_stream.h"
#include "raft/cluster/http/net/loop.h"
#include "raft/cluster/http/peer/identity.h"
#include "raft/cluster/http/peer/peer_options.h"
#include "raft/cluster/http/web/server.h"
#include "raft/types.h"

namespace raft::http {

// Writes messages as long as a peer hears, and heartbeats while there are none.
// Belongs to the loop's thread.
class StreamSender {
 public:
  // `next` gives the next message to send, or nothing; `lost` hears that the
  // stream was lost with messages in it. Neither destroys this.
  StreamSender(PeerContext& context, StreamKind kind,
               std::function<std::optional<Message>()> next,
               std::function<void()> lost);

  // From now on the peer hears `answer`; the stream it had is closed.
  void Attach(std::unique_ptr<OpenAnswer> answer, bool checked = false);
  // Closes the stream, if there is one, and calls `lost`.
  void Detach();
  bool attached() const { return answer_ != nullptr; }
  uint64_t sent_bytes() const { return sent_bytes_; }
  // Sends what there is, unless it is still sending.
  void Wake();

 private:
  void Write(std::string bytes);
  void WriteHeartbeat();
  void Encode(const Message& message, std::string& out);

  PeerContext& context_;
  const StreamKind kind_;
  std::function<std::optional<Message>()> next_;
  std::function<void()> lost_;
  std::shared_ptr<OpenAnswer> answer_;  // Null: nobody hears.
  AppendStreamWriter appends_;          // Of this answer.
  Timer heartbeat_;
  bool checked_ = false;  // It is written in checked blocks.
  bool writing_ = false;
  uint64_t sent_bytes_ = 0;  // On all streams.
};

}  // namespace raft::http
