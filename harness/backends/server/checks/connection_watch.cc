#include "harness/backends/server/checks/connection_watch.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

namespace harness::server_sim {
namespace {

// A member may take so much longer than a time limit to close a connection.
constexpr Micros kClosingSlack = kSecond;

Purpose PurposeOf(const Endpoint& end, std::string_view head,
                  std::string_view body) {
  if (end.machine == kClientMachine) return Purpose::kClient;
  if (head.starts_with("GET /raft/stream/message/"))
    return Purpose::kMessageStream;
  if (head.starts_with("GET /raft/stream/msgapp/"))
    return Purpose::kAppendStream;
  if (head.starts_with("GET /raft/probing")) return Purpose::kProbe;
  if (!head.starts_with("POST /raft ")) return Purpose::kClient;  // Passed on.
  // The message's first field is its type.
  return body.starts_with("\x08\x07") ? Purpose::kSnapshotPost
                                      : Purpose::kOtherPost;
}

bool IsHealthy(const Endpoint& end) {
  return std::ranges::all_of(
      std::array<const Endpoint*, 2>{&end, end.far}, [](const Endpoint* one) {
        return one->held && !one->failed && !one->silent && !one->ends;
      });
}

}  // namespace

std::string_view NameOf(Purpose purpose) {
  constexpr std::array<std::string_view, kPurposes> kNames = {
      "message stream", "append stream", "snapshot post",
      "post",           "probe",         "client connection"};
  return kNames[std::to_underlying(purpose)];
}

std::string Connection::Describe() const {
  if (dialler->machine == kClientMachine)
    return fmt::format("a client's connection to member {}",
                       dialler->far->machine);
  return fmt::format("the {} that member {} opened to member {}",
                     NameOf(purpose), dialler->machine, dialler->far->machine);
}

ConnectionWatch::ConnectionWatch(Run& run) : run_(run) {
  run.tcp.on_request = std::bind_front(&ConnectionWatch::OnRequest, this);
}

void ConnectionWatch::OnRequest(const EndpointPtr& end, std::string_view head,
                                std::string_view body) {
  const auto known = std::ranges::find(connections_, end, &Connection::dialler);
  Connection latest = {end,
                       PurposeOf(*end, head, body),
                       run_.now(),
                       end->received,
                       head.size(),
                       body.size(),
                       std::string(head.substr(0, head.find(" HTTP/")))};
  // A late response would pass for that of the new request.
  if (known != connections_.end() && end->machine != kClientMachine &&
      end->received == known->received_before) {
    const auto violate = [&] {
      run_.events.Violate(kConnectionsAreManaged, "unanswered_request",
                          "{} carries a new request, although the one of {} "
                          "has had no response",
                          known->Describe(), SecondsText(known->requested_at));
    };
    if (run_.events.During(violate) != nullptr) {
      Blame(*known, "no response, and the connection stayed open");
      Blame(latest, "sent after it on the same connection");
    }
  }
  Connection& connection =
      known != connections_.end() ? *known : connections_.emplace_back();
  connection = std::move(latest);
  if (connection.is_stream())
    dialled_at_[{end->machine, end->far->machine}] = run_.now();
  const auto [fault, none] = aimed_.equal_range(connection.purpose);
  if (fault != none) aimed_.extract(fault).mapped()(connection);
}

void ConnectionWatch::Blame(const Connection& connection,
                            std::string_view fate) {
  run_.timeline.requests_at_fault.push_back(
      {connection.requested_at / kMillisecond, run_.now() / kMillisecond,
       connection.dialler->machine,
       fmt::format("{} on {}: {}", connection.line, connection.Describe(),
                   fate)});
}

void ConnectionWatch::Disarm() {
  aimed_.clear();
  for (const Connection& one : connections_) {
    one.dialler->trap = one.dialler->far->trap = nullptr;
    one.dialler->flip = one.dialler->far->flip = nullptr;
  }
}

void ConnectionWatch::CheckSilence(const Connection& connection) {
  const Endpoint& dialler = *connection.dialler;
  const Micros silence_limit = run_.settings.silence_limit();
  for (const Endpoint* const end :
       std::array<const Endpoint*, 2>{&dialler, dialler.far}) {
    if (end->machine == kClientMachine || end->blocked_since == kNever)
      continue;
    run_.events.Reach(Milestone::kWriteBlocked);
    // A listener has a limit of its own.
    const Micros limit = end->dialled ? silence_limit : kSilenceLimit;
    if (run_.now() - end->blocked_since <= limit + kClosingSlack) continue;
    run_.events.Violate(
        kConnectionsAreManaged, "blocked_write",
        "member {} has waited for {} to write to {}; the limit is {}",
        end->machine, SecondsText(run_.now() - end->blocked_since),
        connection.Describe(), SecondsText(limit));
  }
  const Endpoint& sender = *dialler.far;
  const Micros unheard =
      run_.now() - run_.tcp.link(dialler.machine, sender.machine).arrived_at;
  // A refusal takes only one write.
  if (connection.is_stream() && sender.writes > 1 && sender.held &&
      unheard > silence_limit + kClosingSlack) {
    run_.events.Violate(
        kConnectionsAreManaged, "silent_reader",
        "{} is still open, although nothing has arrived from member {} for {}",
        connection.Describe(), dialler.machine, SecondsText(unheard));
  }
  const bool awaits_bytes =
      connection.is_stream() || dialler.received == connection.received_before;
  if (connection.purpose == Purpose::kClient || !awaits_bytes) return;
  const Micros limit = connection.purpose == Purpose::kSnapshotPost
                           ? run_.settings.snapshot_response_limit()
                           : silence_limit;
  const Micros silence =
      run_.now() - std::max(dialler.active_at, connection.requested_at);
  if (dialler.held && silence > limit + kClosingSlack) {
    const auto violate = [&] {
      run_.events.Violate(
          kConnectionsAreManaged, "silence",
          "{} has carried nothing for {} and is still open; the limit is {}",
          connection.Describe(), SecondsText(silence), SecondsText(limit));
    };
    if (run_.events.During(violate) != nullptr)
      Blame(connection, "the connection is silent, and still open");
  } else if (!dialler.held && silence >= limit &&
             silence < limit + kClosingSlack) {
    run_.events.Reach(Milestone::kSilenceNoticed);
  }
}

void ConnectionWatch::Check() {
  std::map<NodeId, uint64_t> clients;
  for (const Connection& connection : connections_) {
    CheckSilence(connection);
    const Endpoint& server = *connection.dialler->far;
    if (server.port == kClientPort && server.held) ++clients[server.machine];
  }
  std::erase_if(connections_, [](const Connection& one) {
    return one.dialler->closed && one.dialler->far->closed;
  });
  const uint64_t limit = run_.settings.client_connections;
  for (const auto& [id, count] : clients) {
    // A few more stay open to read their 503.
    if (limit == 0 || count <= limit + (limit / 8) + 1) continue;
    run_.events.Violate(node_sim::kResourcesAreBounded, "connections",
                        "member {} has {} client connections; the limit is {}",
                        id, count, limit);
  }
}

std::vector<Connection> ConnectionWatch::Healthy(Purpose purpose) const {
  std::vector<Connection> healthy;
  for (const Connection& one : connections_) {
    if (one.purpose == purpose && IsHealthy(*one.dialler))
      healthy.push_back(one);
  }
  return healthy;
}

bool ConnectionWatch::HasStreams(NodeId from, NodeId to) const {
  return std::ranges::count_if(connections_, [&](const Connection& one) {
           const Endpoint& end = *one.dialler;
           return one.is_stream() && end.machine == from &&
                  end.far->machine == to && end.received > 0 && IsHealthy(end);
         }) >= 2;
}

}  // namespace harness::server_sim
