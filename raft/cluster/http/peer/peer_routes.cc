#include "raft/cluster/http/peer/peer_routes.h"

#include <fmt/format.h>

#include <string>

#include "raft/cluster/http/net/address.h"
#include "raft/cluster/http/net/certificate.h"
#include "raft/cluster/http/peer/identity.h"
#include "raft/types.h"

namespace raft::http {
namespace {

// A refused peer dials again 20 times a second.
constexpr std::chrono::seconds kLogInterval{10};

Result<void> CheckHost(const Certificate& certificate, NodeId sender,
                       const std::string& url) {
  const Result<Address> address = ParseAddress(url);
  if (!address || !address->tls) {
    return Fail(ErrorCode::kBadConfig,
                fmt::format("node {} has no https peer URL", IdText(sender)));
  }
  if (certificate.MatchesHost(address->host)) return {};
  return Fail(ErrorCode::kBadConfig,
              fmt::format("the certificate is not for {}, the host of node {}",
                          address->host, IdText(sender)));
}

}  // namespace

Result<void> PeerRoutes::CheckCertificate(const Request& request) const {
  const Certificate& certificate = *request.certificate;
  if (auto valid = tls_->Verify(certificate, Purpose::kServer); !valid) {
    return valid;
  }
  const std::optional<NodeId> from =
      IdFrom(request.headers.Get("X-Server-From"));
  const std::optional<StreamWish> stream = StreamWishOf(request);
  if (stream && from && from != stream->from) {
    return Fail(ErrorCode::kBadConfig, "the stream is that of another node");
  }
  const NodeId sender = stream ? stream->from : from.value_or(kNone);
  if (const std::string url = members_.AddressOf(sender); !url.empty()) {
    return CheckHost(certificate, sender, url);
  }
  // Its route refuses the stream of a node that is no member.
  if (stream) return {};
  const auto named = SenderOf(request);
  return CheckHost(certificate, sender, named ? named->second : "");
}

std::optional<Response> PeerRoutes::Refuse(const Request& request) {
  if (tls_ == nullptr || request.path() == kProbingPath) {
    return Routes::Refuse(request);
  }
  if (request.certificate == nullptr) return Refusal(412, "no certificate");
  const Result<void> checked = CheckCertificate(request);
  if (checked) return Routes::Refuse(request);
  const auto now = std::chrono::steady_clock::now();
  if (now >= quiet_until_) {
    quiet_until_ = now + kLogInterval;
    Log(logger_, LogLevel::kWarn, "refused '{}' as a peer: {}",
        request.certificate->Subject(), checked.error().Text());
  }
  // To etcd, 403 means that it was removed from the cluster.
  Response refusal = Refusal(412, checked.error().Text());
  // The next connection may have a renewed certificate.
  refusal.headers.Add("Connection", "close");
  return refusal;
}

}  // namespace raft::http
