#include "raft/cluster/http/peer/identity.h"

#include <fmt/format.h>

#include <charconv>
#include <utility>

#include "raft/base/check.h"

namespace raft::http {
namespace {

// The version of the protocol, as the field counts: what this node speaks, and
// the oldest that it understands.
constexpr std::string_view kVersion = "3.4.23";
constexpr std::string_view kVersionMin = "3.0.0";

constexpr std::string_view kCluster = "X-Etcd-Cluster-ID";
constexpr std::string_view kFrom = "X-Server-From";
constexpr std::string_view kAddresses = "X-PeerURLs";
constexpr std::string_view kTo = "X-Raft-To";
constexpr std::string_view kServerVersion = "X-Server-Version";
constexpr std::string_view kMinVersion = "X-Min-Cluster-Version";

// Major and minor: what comes behind them breaks nothing.
using Version = std::pair<unsigned, unsigned>;

// Who says nothing is older than this header.
constexpr Version kSilent{2, 0};

std::optional<Version> VersionFrom(std::string_view text) {
  if (text.empty()) return kSilent;
  Version version;
  const char* end = text.data() + text.size();
  const auto major = std::from_chars(text.data(), end, version.first);
  if (major.ec != std::errc() || major.ptr == end || *major.ptr != '.') {
    return std::nullopt;
  }
  const auto minor = std::from_chars(major.ptr + 1, end, version.second);
  if (minor.ec != std::errc()) return std::nullopt;
  return version;
}

bool Understands(const Request& request) {
  const auto theirs = VersionFrom(request.headers.Get(kServerVersion));
  const auto oldest = VersionFrom(request.headers.Get(kMinVersion));
  return theirs && oldest && *theirs >= *VersionFrom(kVersionMin) &&
         *oldest <= *VersionFrom(kVersion);
}

Headers RequestHeaders(const Identity& own) {
  return {{std::string(kFrom), IdText(own.node)},
          {std::string(kServerVersion), std::string(kVersion)},
          {std::string(kMinVersion), std::string(kVersionMin)},
          {std::string(kCluster), IdText(own.cluster)}};
}

}  // namespace

std::string_view NameOf(StreamKind kind) {
  return kind == StreamKind::kMessages ? "message" : "msgapp";
}

std::string IdText(uint64_t id) { return fmt::format("{:x}", id); }

std::optional<uint64_t> IdFrom(std::string_view text) {
  uint64_t id = 0;
  const char* end = text.data() + text.size();
  const auto read = std::from_chars(text.data(), end, id, 16);
  if (read.ec != std::errc() || read.ptr != end) return std::nullopt;
  return id;
}

Request PostRequest(const Identity& own) {
  Request request;
  request.method = "POST";
  request.target = kPostPath;
  request.headers = RequestHeaders(own);
  request.headers.Add("Content-Type", "application/protobuf");
  if (!own.address.empty()) request.headers.Add(kAddresses, own.address);
  return request;
}

std::optional<std::pair<NodeId, std::string>> SenderOf(const Request& request) {
  const NodeId id = IdFrom(request.headers.Get(kFrom)).value_or(kNone);
  const std::string_view all = request.headers.Get(kAddresses);
  if (id == kNone || all.empty()) return std::nullopt;
  return std::pair(id, std::string(all.substr(0, all.find(','))));
}

Request StreamRequest(const Identity& own, NodeId peer, StreamKind kind) {
  RAFT_CHECK(peer != own.node, "node {} requested a stream from itself",
             IdText(peer));
  Request request;
  request.target =
      fmt::format("{}{}/{}", kStreamPath, NameOf(kind), IdText(own.node));
  request.headers = RequestHeaders(own);
  request.headers.Add(kTo, IdText(peer));
  return request;
}

std::optional<StreamWish> StreamWishOf(const Request& request) {
  std::string_view rest = request.path();
  if (!rest.starts_with(kStreamPath)) return std::nullopt;
  rest.remove_prefix(kStreamPath.size());
  const size_t slash = rest.find('/');
  if (slash == std::string_view::npos) return std::nullopt;
  const auto from = IdFrom(rest.substr(slash + 1));
  if (!from) return std::nullopt;
  for (const StreamKind kind : {StreamKind::kMessages, StreamKind::kAppends}) {
    if (rest.substr(0, slash) == NameOf(kind)) return StreamWish{kind, *from};
  }
  return std::nullopt;
}

Headers AnswerHeaders(const Identity& own) {
  return {{std::string(kServerVersion), std::string(kVersion)},
          {std::string(kCluster), IdText(own.cluster)}};
}

std::optional<Response> RefuseStranger(const Identity& own,
                                       const Request& request) {
  std::string_view reason;
  // Dialers of the field know these two texts.
  if (!Understands(request)) {
    reason = "incompatible version";
  } else if (request.headers.Get(kCluster) != IdText(own.cluster)) {
    reason = "cluster ID mismatch";
  } else {
    return std::nullopt;
  }
  Response refusal = Refusal(412, reason);
  refusal.headers.Add(kCluster, IdText(own.cluster));
  return refusal;
}

std::optional<Response> RefuseMisdirected(const Identity& own,
                                          const Request& request) {
  if (IdFrom(request.headers.Get(kTo)) == own.node) return std::nullopt;
  return Refusal(412, fmt::format("this is node {}", IdText(own.node)));
}

bool IsOfCluster(const Identity& own, const Response& head) {
  return head.headers.Get(kCluster) == IdText(own.cluster);
}

bool IsStreamAnswer(const Identity& own, const Response& head) {
  return !head.headers.Get(kServerVersion).empty() && IsOfCluster(own, head);
}

}  // namespace raft::http
