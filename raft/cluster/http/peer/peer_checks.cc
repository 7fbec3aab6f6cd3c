#include "raft/cluster/http/peer/peer_checks.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <string>
#include <utility>

namespace raft::http {
namespace {

constexpr std::string_view kClusterHeader = "X-Etcd-Cluster-ID";

std::string HeaderValue(const PeerIdentity& ids) {
  return fmt::format("{:x} {:x} {:x} {:x} {:x} {:x} {:x} {:x} {:x} {:x} {:x}",
                     ids.version, ids.from, ids.to, ids.joining ? 1 : 0,
                     ids.founders, ids.history, ids.directory, ids.published_at,
                     ids.receiver_directory, ids.recovered ? 1 : 0,
                     std::to_underlying(ids.log));
}

// `from` and `to` stand in for those of a peer that sends no ids. Later
// versions may append fields to the header.
std::optional<PeerIdentity> IdentityIn(const Headers& headers, NodeId from,
                                       NodeId to) {
  const std::optional<uint64_t> cluster = IdFrom(headers.Get(kClusterHeader));
  if (!cluster) return std::nullopt;
  PeerIdentity ids{.from = from, .to = to, .cluster = *cluster};
  std::string_view rest = headers.Get(kIdentityHeader);
  if (rest.empty()) return ids;
  uint64_t joining = 0;
  uint64_t recovered = 0;
  uint64_t log = 0;
  const std::array fields = {&ids.version,
                             &ids.from,
                             &ids.to,
                             &joining,
                             &ids.founders,
                             &ids.history,
                             &ids.directory,
                             &ids.published_at,
                             &ids.receiver_directory,
                             &recovered,
                             &log};
  const auto next = [&rest] {
    const std::string_view word = rest.substr(0, rest.find(' '));
    rest.remove_prefix(std::min(rest.size(), word.size() + 1));
    return IdFrom(word);
  };
  for (uint64_t* const field : fields) {
    const std::optional<uint64_t> value = next();
    if (!value) return std::nullopt;
    *field = *value;
  }
  ids.joining = joining != 0;
  ids.recovered = recovered != 0;
  if (log <= std::to_underlying(LogUse::kUsed)) {
    ids.log = static_cast<LogUse>(log);
  }
  return ids;
}

Identity WithCluster(Identity own, uint64_t cluster) {
  own.cluster = cluster;
  return own;
}

template <typename Make>
Request Identified(const PeerOptions& options, NodeId peer, const Make& make) {
  std::optional<PeerIdentity> ids;
  if (options.gate != nullptr) ids = options.gate->IdentityFor(peer);
  Request request =
      make(ids ? WithCluster(options.own, ids->cluster) : options.own);
  if (ids) request.headers.Add(kIdentityHeader, HeaderValue(*ids));
  request.headers.Add(kPeerHeader, "1");
  return request;
}

}  // namespace

Request IdentifiedPost(const PeerOptions& options, NodeId peer) {
  return Identified(options, peer, PostRequest);
}

Request IdentifiedStream(const PeerOptions& options, NodeId peer,
                         StreamKind kind) {
  return Identified(options, peer, [&](const Identity& own) {
    return StreamRequest(own, peer, kind);
  });
}

std::optional<PeerIdentity> SenderIdentity(const PeerOptions& options,
                                           const Request& request) {
  const NodeId from =
      IdFrom(request.headers.Get("X-Server-From")).value_or(kNone);
  const NodeId to =
      IdFrom(request.headers.Get("X-Raft-To")).value_or(options.own.node);
  return IdentityIn(request.headers, from, to);
}

std::optional<Response> RefuseSender(const PeerOptions& options,
                                     const Request& request) {
  if (options.gate == nullptr) return RefuseStranger(options.own, request);
  // etcd's dialers recognize this text.
  constexpr std::string_view kMismatch = "cluster ID mismatch";
  const std::optional<PeerIdentity> sender = SenderIdentity(options, request);
  std::optional<Response> refusal;
  if (!sender) {
    refusal = Refusal(412, kMismatch);
  } else if (const auto other = RefuseStranger(
                 WithCluster(options.own, sender->cluster), request)) {
    refusal = Response{.status = other->status, .body = other->body};
  } else if (const auto checked = options.gate->Check(*sender); !checked) {
    const bool same =
        options.gate->IdentityFor(kNone).cluster == sender->cluster;
    refusal = Refusal(412, same ? checked.error().Text() : kMismatch);
  } else {
    return std::nullopt;
  }
  AddOwnIdentity(options, sender.value_or(PeerIdentity()), refusal->headers);
  return refusal;
}

void AddOwnIdentity(const PeerOptions& options, const PeerIdentity& sender,
                    Headers& headers) {
  if (!headers.Get(kClusterHeader).empty()) return;
  if (options.gate == nullptr) {
    return headers.Add(kClusterHeader, IdText(options.own.cluster));
  }
  const PeerIdentity ids = options.gate->IdentityFor(sender.from);
  headers.Add(kClusterHeader, IdText(ids.cluster));
  headers.Add(kIdentityHeader, HeaderValue(ids));
}

Result<PeerIdentity> CheckResponder(const PeerOptions& options, NodeId peer,
                                    const Response& head) {
  std::optional<PeerIdentity> ids =
      IdentityIn(head.headers, peer, options.own.node);
  if (!ids || (options.gate == nullptr && !IsOfCluster(options.own, head))) {
    return Fail(ErrorCode::kIo, "the peer is not a member of this cluster");
  }
  ids->in_response = true;
  if (options.gate == nullptr) return *ids;
  const Result<void> checked = options.gate->Check(*ids);
  if (!checked) return std::unexpected(checked.error());
  return *ids;
}

Result<void> AdmitMessage(const PeerOptions& options, const PeerIdentity& peer,
                          const Message& message) {
  if (options.gate == nullptr) return {};
  return options.gate->Admit(peer, message);
}

}  // namespace raft::http
