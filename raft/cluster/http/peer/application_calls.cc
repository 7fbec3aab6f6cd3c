#include "raft/cluster/http/peer/application_calls.h"

#include "raft/cluster/http/peer/checksums.h"
#include "raft/cluster/http/peer/identity.h"
#include "raft/cluster/http/peer/peer_checks.h"

namespace raft::http {
namespace {

Response NotNow(std::string_view why) {
  Response response = Refusal(503, why);
  response.headers.Add("Retry-After", "1");
  return response;
}

}  // namespace

Request ApplicationRequest(const PeerOptions& options, NodeId peer,
                           std::string_view body) {
  Request request = IdentifiedPost(options, peer);
  request.target = kApplicationPath;
  request.headers.Set("Content-Type", "application/octet-stream");
  request.headers.Set("X-Raft-To", IdText(peer));
  request.body = body;
  if (options.checksums) AddChecksum(body, "", request.headers);
  return request;
}

std::optional<Response> ApplicationCalls::Refuse(const Request& request) {
  if (auto refusal = RefuseSender(options_, request)) return refusal;
  if (auto refusal = RefuseMisdirected(options_.own, request)) return refusal;
  const NodeId sender =
      IdFrom(request.headers.Get("X-Server-From")).value_or(kNone);
  if (members_.StandingOf(sender) == Members::Standing::kMember) return {};
  return NotNow("the calling node is not known as a member");
}

void ApplicationCalls::Handle(Request&& request, Answer answer) {
  if (auto sound = VerifyChecksum(options_, request.headers, request.body);
      !sound)
    return answer.Send(NotNow(sound.error().Text()));
  if (handler_ == nullptr) {
    return answer.Send(NotNow("the called member takes no calls"));
  }
  handler_(std::string(request.body), std::move(answer));
}

}  // namespace raft::http
