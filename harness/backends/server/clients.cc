#include "harness/backends/server/clients.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "harness/backends/server/checks/request_limits.h"
#include "harness/backends/server/checks/status_checks.h"
#include "raft/example/kv_server/store/entity_tag.h"

namespace harness::server_sim {
namespace {

using CallKind = Call::Kind;

// A request for a key makes at most 3 calls of 5 s each on its node, and a
// membership change 12.
std::chrono::seconds PatienceFor(const Call& call) {
  return std::chrono::seconds(call.has_key() ? 20 : 70);
}

constexpr uint64_t kNodePatienceTicks = 50;
constexpr size_t kIdleConnectionsMax = 32;

bool IsDocumented(const Call& call, unsigned status) {
  if (status == 503 || status == 504) return true;
  if (call.kind == CallKind::kGet) return status == 200 || status == 404;
  if (call.only_inspects()) return status == 200;
  if (status == 204) return true;
  if (!call.has_key()) return status == 307 || status == 404 || status == 409;
  if (call.kind == CallKind::kDelete) return status == 404;
  return status == 507 || (status == 412 && call.compares());
}

std::string InspectionTarget(const Call& call) {
  if (call.kind == CallKind::kListKeys) return KeyLists::TargetOf(call);
  if (call.kind == CallKind::kListMembers) return "/-/members";
  return call.kind == CallKind::kStatus ? "/-/status" : "/-/metrics";
}

raft::http::Request MemberRequest(const Call& call) {
  raft::http::Request request;
  request.method = "POST";
  request.target = fmt::format("/-/members/{}", call.member);
  if (call.only_inspects()) {
    request.method = "GET";
    request.target = InspectionTarget(call);
  } else if (call.kind == CallKind::kChangeAddress) {
    request.target += "/address";
  } else if (call.kind == CallKind::kTransfer) {
    request.target += "/lead";
  } else if (call.kind == CallKind::kPromote) {
    request.target += "/promote";
  } else if (call.kind == CallKind::kAddLearner) {
    request.method = "PUT";
    request.target += "?learner";
  } else {
    request.method = call.kind == CallKind::kRemove ? "DELETE" : "PUT";
  }
  if (call.force) request.target += "?force";
  if (call.has_address())
    request.body = std::string_view(PeerUrl(call.member, call.second_address));
  return request;
}

}  // namespace

Clients::Clients(Run& run, Servers& servers)
    : run_(run),
      servers_(servers),
      process_(run.tcp, kClientMachine, run.Stream("clients").Next(),
               [&run](const raft::Error& error) {
                 run.events.Panic(raft::kNone, error.Text());
               }) {}

size_t Clients::Send(const Call& call, OnReply done) {
  const uint64_t number = ++last_number_;
  requested_removal_ |= call.kind == CallKind::kRemove;
  const bool uses_http = !run_.settings.is_on_disk();
  const size_t operation =
      uses_http && call.has_key() ? history_.Begin(call) : 0;
  open_[number] = {call, std::move(done), operation, position_};
  uses_http ? SendRequest(number) : CallNode(number);
  return operation;
}

void Clients::Drain() {
  constexpr Micros kLimit = 90 * kSecond;
  const auto drained = [this, last = last_number_] {
    return open_.empty() || open_.begin()->first > last;
  };
  if (run_.WaitUntil(kLimit, drained)) return;
  run_.events.Violate(kResponsesAreValid, "unanswered",
                      "a call has not ended within {}", SecondsText(kLimit));
}

void Clients::CloseSpareConnections() {
  loop_.RunAndWait([this] {
    for (auto& [member, idle] : idle_) {
      if (!idle.empty()) idle.erase(idle.begin(), idle.end() - 1);
    }
  });
}

void Clients::CallNode(uint64_t number) {
  const Call call = open_.at(number).call;
  if (!servers_.up(call.at)) return Finish(number, {.text = "it is down"});
  raft::Node& node = *servers_.program(call.at).direct_node();
  // The node also answers when the run has ended, and the clock has stopped.
  const raft::Done done = [this, number, call, attempt = causes_.Begin(call),
                           &clock = run_.clock](raft::Answer&& answer) {
    const HeapOwner harness;
    constexpr std::array kStatusByOutcome = {204U, 503U, 504U};
    const Reply reply = {kStatusByOutcome[std::to_underlying(answer.outcome)],
                         answer.place.index, std::move(answer.detail),
                         answer.reason};
    clock.At(clock.now(), [this, number, call, attempt, reply] {
      causes_.End(call, attempt, reply);
      Finish(number, reply);
    });
  };
  if (call.writes())
    return node.Propose(raft::Payload(std::string(call.bytes + 1, 'c')),
                        kNodePatienceTicks, done);
  if (call.kind == CallKind::kGet)
    return node.Read("", kNodePatienceTicks, done);
  if (call.kind == CallKind::kTransfer)
    return node.Transfer(call.member, kNodePatienceTicks, done);
  using Type = raft::ConfChangeType;
  raft::ConfChangeV2 change;
  change.changes.push_back({call.kind == CallKind::kRemove ? Type::kRemoveNode
                            : call.kind == CallKind::kAddLearner
                                ? Type::kAddLearnerNode
                                : Type::kAddNode,
                            call.member});
  node.Change(change, kNodePatienceTicks, done);
}

raft::http::Request Clients::RequestOf(const Open& open) const {
  const Call& call = open.call;
  if (!call.has_key()) return MemberRequest(call);
  raft::http::Request request;
  request.target = fmt::format("/-/kv/{}", call.key);
  if (call.head_bytes != 0)
    request.headers.Add("Padding", std::string(call.head_bytes, 'p'));
  if (call.kind == CallKind::kGet) {
    // All clocks are exact, so a lease read is linearizable.
    if (run_.settings.leases != 0 && open.operation % 4 != 0)
      request.target += "?level=lease";
    return request;
  }
  request.method = call.deletes() ? "DELETE" : "PUT";
  if (!call.deletes())
    request.body = std::string_view(history_.ValueOf(open.operation));
  if (call.kind == CallKind::kSessionPut) {
    request.headers.Add("Client-Id", std::to_string(open.operation));
    request.headers.Add("Client-Sequence", "1");
    request.headers.Add("Client-Since", std::to_string(open.since));
  } else if (call.compares()) {
    const std::optional<std::string> expected =
        history_.ExpectedBy(open.operation);
    request.headers.Add(expected ? "If-Match" : "If-None-Match",
                        expected ? kv::EntityTagOf(*expected) : "*");
  }
  return request;
}

void Clients::SendRequest(uint64_t number) {
  Open& open = open_.at(number);
  const NodeId at = open.call.at;
  open.attempt = causes_.Begin(open.call);
  if (open.call.kind == CallKind::kListKeys) {
    open.reads = lists_.Begin(open.call);
  } else if (open.call.only_inspects()) {
    open.before = servers_.GlanceOf(at);
  }
  if (auto& idle = idle_[{at, open.attempt.incarnation}]; !idle.empty()) {
    open.http = std::move(idle.back());
    idle.pop_back();
  } else {
    open.http.number = number;
    open.http.client = std::make_unique<raft::http::Client>(
        loop_, raft::http::Address{false, Tcp::HostOf(at), kClientPort},
        raft::http::ClientOptions{.answer_bytes_max = SIZE_MAX});
  }
  open.http.client->Call(RequestOf(open), {}, PatienceFor(open.call),
                         std::bind_front(&Clients::OnResponse, this, number));
}

void Clients::OnResponse(uint64_t number,
                         const raft::Result<raft::http::Response>& response) {
  Open& open = open_.at(number);
  Reply reply;
  if (response) {
    reply.status = response->status;
    const std::string_view index = response->headers.Get("Raft-Index");
    std::from_chars(index.data(), index.data() + index.size(), reply.index);
    position_ = std::max(position_, reply.index);
    reply.text = response->body.substr(
        0, response->body.find(reply.status == 200 ? '-' : '\n'));
  } else {
    reply.text = response.error().Text();
  }
  const auto check = [&] {
    CheckReply(open, reply);
    if (open.call.only_inspects() && reply.status == 200)
      CheckInspection(open, reply.index, response->body);
    if (open.operation == 0) return;
    history_.OnEnded(open.operation, open.call.at, reply.status);
    if (reply.served())
      history_.OnServed(open.operation, reply.status, response->body);
  };
  if (run_.events.During(check) != nullptr && open.operation != 0)
    history_.Blame(open.operation);
  auto& idle = idle_[{open.call.at, open.attempt.incarnation}];
  // A soak test prefers the oldest connection, so that a leak in it adds up.
  if (run_.settings.is_soak()) {
    idle.insert(std::ranges::lower_bound(idle, open.http.number, std::greater(),
                                         &HttpClient::number),
                std::move(open.http));
  } else if (idle.size() < kIdleConnectionsMax) {
    idle.push_back(std::move(open.http));
  }
  if (reply.status == 307 && !std::exchange(open.repeated, true)) {
    return FollowRedirect(number, response->headers.Get("Location"));
  }
  if (open.operation == 0 || reply.served()) return Finish(number, reply);

  if (reply.status != 0 && reply.status != 504) {
    if (!open.repeated) history_.OnRefused(open.operation, reply.status);
  } else if (open.call.kind == CallKind::kSessionPut &&
             !std::exchange(open.repeated, true)) {
    open.call.at = (open.call.at % run_.settings.setup.nodes) + 1;
    return SendRequest(number);
  }
  Finish(number, reply);
}

void Clients::FollowRedirect(uint64_t number, std::string_view location) {
  Open& open = open_.at(number);
  const std::string target = RequestOf(open).target;
  for (NodeId id = 1; id <= run_.settings.setup.total(); ++id) {
    if (location !=
        raft::http::UrlOf({false, Tcp::HostOf(id), kClientPort}) + target)
      continue;
    open.call.at = id;
    return SendRequest(number);
  }
  run_.events.Violate(kResponsesAreValid, "redirect",
                      "member {} redirected a request for {} to '{}'",
                      open.call.at, target, location);
  Finish(number, {.status = 307});
}

void Clients::CheckReply(const Open& open, const Reply& reply) {
  const Call& call = open.call;
  const bool is_too_long =
      reply.status != 0 && IsPastALimit(run_, call, reply.status);
  causes_.End(call, open.attempt, reply, is_too_long);
  if (reply.status == 0) {
    if (reply.text.ends_with("did not respond in time") &&
        servers_.incarnation(call.at) == open.attempt.incarnation) {
      run_.events.Violate(
          kResponsesAreValid, "unanswered",
          "member {} has not answered a request for {} within {} s", call.at,
          RequestOf(open).target, PatienceFor(call).count());
    }
    return;
  }
  if (reply.text.ends_with("overloaded"))
    run_.events.Reach(Milestone::kClientTurnedAway);
  if (is_too_long) return;
  if (call.writes() && reply.status == 204 && reply.index == 0) {
    run_.events.Violate(
        kResponsesAreValid, "index",
        "member {} acknowledged request {} without its Raft-Index", call.at,
        open.operation);
  } else if (!IsDocumented(call, reply.status)) {
    const raft::http::Request request = RequestOf(open);
    run_.events.Violate(kResponsesAreValid, "status",
                        "member {} answered {} {} with status {}: {}", call.at,
                        request.method, request.target, reply.status,
                        reply.text);
  }
}

// A member that has restarted meanwhile may have lost what it has reported.
void Clients::CheckInspection(const Open& open, raft::Index index,
                              std::string_view body) {
  const Call& call = open.call;
  if (call.kind == CallKind::kListMembers)
    return servers_.memberships().CheckList(call.at, index, body);
  if (call.kind == CallKind::kListKeys)
    return lists_.Check(call, open.reads, index, body);
  if (servers_.incarnation(call.at) != open.attempt.incarnation) return;
  const Observed member = {call.at, open.before, servers_.GlanceOf(call.at),
                           lists_};
  if (call.kind == CallKind::kStatus) return CheckStatus(run_, member, body);
  CheckMetrics(run_, member, body);
}

void Clients::Finish(uint64_t number, const Reply& reply) {
  const Open open = std::move(open_.extract(number).mapped());
  if (open.call.changes_members() && reply.status == 204)
    servers_.memberships().CheckAcknowledged(open.call, reply.index);
  if (open.call.has_key() && reply.served()) {
    run_.events.Reach(open.call.writes() ? Milestone::kWriteAcknowledged
                                         : Milestone::kReadAnswered);
  } else if (open.call.writes() && reply.status == 503) {
    run_.events.Reach(Milestone::kProposalDropped);
  }
  if (open.done != nullptr && !run_.events.violated()) open.done(reply);
}

}  // namespace harness::server_sim
