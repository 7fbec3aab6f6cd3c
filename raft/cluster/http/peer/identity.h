// Who a node is to its peers: what the headers of the field's peer protocol say
// of it, and whom it refuses for what theirs say.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "raft/cluster/http/web/request.h"
#include "raft/types.h"

namespace raft::http {

struct Identity {
  uint64_t cluster = 0x1000;  // The same on all members; raftexample's.
  NodeId node = kNone;
  // Where others reach it: said with each post, so that a member that lags, and
  // has not heard of this one, can answer. Empty: it is not said.
  std::string address = {};
};

// The names of the two kinds of streams, in their paths.
enum class StreamKind : uint8_t { kMessages, kAppends };
std::string_view NameOf(StreamKind kind);

inline constexpr std::string_view kPostPath = "/raft";
inline constexpr std::string_view kStreamPath = "/raft/stream/";
inline constexpr std::string_view kProbingPath = "/raft/probing";

// Ids are written in lower-case hexadecimal digits; nothing if it is none.
std::string IdText(uint64_t id);
std::optional<uint64_t> IdFrom(std::string_view text);

// A message for a peer, without its body.
Request PostRequest(const Identity& own);
// Who has posted, and the first address that it names; nothing if it names
// none.
std::optional<std::pair<NodeId, std::string>> SenderOf(const Request& request);
// What asks `peer` for a stream of its messages to us.
Request StreamRequest(const Identity& own, NodeId peer, StreamKind kind);
// What a request for a stream says; nothing if its path is no stream's.
struct StreamWish {
  StreamKind kind = StreamKind::kMessages;
  NodeId from = kNone;  // Who wants to hear.
  bool checked = false;  // In checked blocks.
};
std::optional<StreamWish> StreamWishOf(const Request& request);

// What answers carry; those with a stream, its dialer looks at.
Headers AnswerHeaders(const Identity& own);
// The answer to who is of another cluster, too old or too new; nothing if it is
// welcome.
std::optional<Response> RefuseStranger(const Identity& own,
                                       const Request& request);
// The same if a request for a stream is meant for another node.
std::optional<Response> RefuseMisdirected(const Identity& own,
                                          const Request& request);
// True if a member of this cluster has answered, and not whoever else has its
// address now.
bool IsOfCluster(const Identity& own, const Response& head);
// True if a stream's answer is one of this protocol and cluster.
bool IsStreamAnswer(const Identity& own, const Response& head);

}  // namespace raft::http
