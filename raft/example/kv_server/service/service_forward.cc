// Gets a membership change to the leader, which alone knows who is reachable.
//
// A client is redirected if it can reach the leader. Otherwise the follower
// passes the request on over the peer port, after it has checked the client's
// certificate. With --compat the leader may be raftexample, and the follower
// proposes the change.
#include <fmt/format.h>

#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "raft/cluster/http/net/address.h"
#include "raft/example/kv/bytes.h"
#include "raft/example/kv_server/service/responses.h"
#include "raft/example/kv_server/service/service.h"

namespace kv {
namespace {

using raft::http::Refusal;
using raft::http::Request;
using raft::http::Response;

constexpr raft::http::Milliseconds kLeaderPatience{10'000};
// Marks a request that must not be passed on again.
constexpr std::string_view kPassedOnHeader = "Raftproof-Passed-On";

Response TryAgain(std::string_view why) {
  return FailureOf(
      {.outcome = raft::Outcome::kRefused, .detail = std::string(why)});
}

// Returns the leader's client URL as the clients of `self` can use it, or an
// empty string.
std::string ReachableClientUrl(const Member& leader, const Member& self) {
  const auto clients = raft::http::ParseAddress(leader.clients);
  const auto peers = raft::http::ParseAddress(leader.peers);
  if (!clients || !peers) return clients ? leader.clients : "";
  const auto own = raft::http::ParseAddress(self.peers);
  const bool same_machine =
      raft::http::IsLoopback(peers->host) || (own && own->host == peers->host);
  if (raft::http::IsLoopback(clients->host) && !same_machine) return {};
  return raft::http::UrlOf(*clients);
}

// Gives the leader's response to the client, or 504 if none ever comes.
class Relay {
 public:
  explicit Relay(std::shared_ptr<raft::http::Answer> answer)
      : answer_(std::move(answer)) {}
  Relay(Relay&&) noexcept = default;
  Relay& operator=(Relay&&) = delete;
  ~Relay() {
    if (answer_ != nullptr) (*this)(raft::Fail(raft::ErrorCode::kStopped));
  }

  void operator()(raft::Result<Response> response) {
    std::exchange(answer_, nullptr)->Send(ForClient(std::move(response)));
  }

 private:
  static Response ForClient(raft::Result<Response> came) {
    if (!came && came.error().code == raft::ErrorCode::kUnavailable) {
      return TryAgain(came.error().Text());
    }
    if (!came) return FailureOf({.detail = std::string(came.error().Text())});
    if (came->status == 307) return TryAgain("the leader has changed");
    if (came->status == 412) {
      const std::string_view why = came->body;
      return TryAgain(fmt::format("the leader refuses this member: {}",
                                  why.substr(0, why.find('\n'))));
    }
    Response response{.status = came->status, .body = std::move(came->body)};
    for (const std::string_view name :
         {"Content-Type", "Retry-After", "Raft-Term", "Raft-Index"}) {
      const std::string_view value = came->headers.Get(name);
      if (!value.empty()) response.headers.Add(name, value);
    }
    return response;
  }

  std::shared_ptr<raft::http::Answer> answer_;  // Null: responded.
};

}  // namespace

void Service::Change(Call call, Request&& request, AnswerPtr answer) {
  if (options_.compatible || node_.GetGlance().soft_state.lead == options_.id) {
    return Weigh({std::move(call), std::move(answer)});
  }
  if (request.headers.Joined(kPassedOnHeader)) {
    return answer->Send(TryAgain("the leader has changed"));
  }
  Request passed{std::move(request.method),
                 std::move(request.target),
                 {},
                 std::move(request.body)};
  node_.ReadLocally(EncodeQuestion({.kind = Question::Kind::kMembers}),
                    options_.patience_ticks,
                    [this, passed = std::move(passed),
                     answer = std::move(answer)](raft::Answer&& came) {
                      if (came.outcome != raft::Outcome::kApplied) {
                        return answer->Send(FailureOf(came));
                      }
                      Reader reader(came.value);
                      SendToLeader(passed, ReadMembers(reader), answer);
                    });
}

void Service::SendToLeader(const Request& request, const Members& members,
                           const AnswerPtr& answer) {
  const raft::NodeId id = node_.GetGlance().soft_state.lead;
  const auto leader = members.there.find(id);
  if (leader == members.there.end() || id == options_.id) {
    return answer->Send(TryAgain(
        "membership changes need the leader, whose address is unknown"));
  }
  const auto self = members.there.find(options_.id);
  const std::string url = ReachableClientUrl(
      leader->second, self == members.there.end() ? Member() : self->second);
  if (!url.empty()) {
    Response response =
        Refusal(307, "membership changes must be sent to the leader");
    response.headers.Add("Location", url + request.target);
    return answer->Send(std::move(response));
  }
  std::string bytes;
  AppendString(bytes, request.method);
  AppendString(bytes, request.target);
  AppendString(bytes, request.body);
  transport_.CallMember(id, std::move(bytes), kLeaderPatience, Relay(answer));
}

void Service::TakePassedOn(std::string_view bytes, raft::http::Answer answer) {
  Reader reader(bytes);
  Request request;
  request.method = reader.String();
  request.target = reader.String();
  request.body = reader.String();
  request.headers.Add(kPassedOnHeader, "1");
  if (!reader.Done() || !request.target.starts_with("/-/members/") ||
      request.body.size() > BodyBytesMax(request)) {
    return answer.Send(Refusal(400, "expected a membership change"));
  }
  Handle(std::move(request), std::move(answer));
}

}  // namespace kv
