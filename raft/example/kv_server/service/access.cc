#include "raft/example/kv_server/service/access.h"

#include <algorithm>

#include "raft/cluster/http/net/certificate.h"

namespace kv {
namespace {

// A new kind of call is restricted until it is listed here.
bool IsOpenToAll(Call::Kind kind) {
  switch (kind) {
    case Call::Kind::kGet:
    case Call::Kind::kList:
    case Call::Kind::kWrite:
    case Call::Kind::kMembers:
    case Call::Kind::kStatus:
    case Call::Kind::kLive:
    case Call::Kind::kReady:
    case Call::Kind::kMetrics:
    case Call::Kind::kPage:
    case Call::Kind::kIdentity:
    case Call::Kind::kHash:
      return true;
    default:
      return false;
  }
}

}  // namespace

std::optional<raft::http::Response> RefuseUnlessAdmin(
    Call::Kind kind, const raft::http::Request& request,
    const std::vector<std::string>& admin_names) {
  if (admin_names.empty() || IsOpenToAll(kind)) return std::nullopt;
  if (request.certificate != nullptr &&
      std::ranges::any_of(admin_names, [&](const std::string& name) {
        return request.certificate->HasName(name);
      })) {
    return std::nullopt;
  }
  return raft::http::Refusal(
      403, "this request needs a certificate that --admin-names lists");
}

}  // namespace kv
