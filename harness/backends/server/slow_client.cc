#include "harness/backends/server/slow_client.h"

#include <fmt/format.h>

#include <array>
#include <chrono>
#include <string_view>
#include <utility>

namespace harness::server_sim {

constexpr size_t kPipelinedRequests = 5;

void SlowClient::Connect(raft::http::Loop& loop, NodeId member) {
  constexpr std::array<std::string_view, kHabits> kTexts = {
      "stops within the head of a request",
      "stops within the body of a request",
      "sends a byte of a request every second",
      "sends requests and reads no response",
      "sends several requests at once",
      "closes within the body of a request",
      "keeps sending a body that is too long"};
  run_.Note(Timeline::Kind::kFault, member, "A client of member {} {}.", member,
            kTexts[std::to_underlying(habit_)]);
  raft::http::Connect(loop, {false, Tcp::HostOf(member), kClientPort}, nullptr,
                      std::chrono::seconds(1),
                      [weak = weak_from_this()](
                          const raft::Result<raft::http::SocketPtr>& socket) {
                        const auto self = weak.lock();
                        if (self == nullptr || !socket) return;
                        self->socket_ =
                            std::static_pointer_cast<SimSocket>(*socket);
                        self->connected_at_ = self->run_.now();
                        self->Write(self->FirstBytes());
                        if (self->habit_ == Habit::kPipelines ||
                            self->habit_ == Habit::kIgnoresRefusal)
                          self->Read();
                        self->alarm_.Set(self->run_.now() + kSecond);
                      });
}

// If the server took the unfinished put, a read would return its bytes.
std::string SlowClient::FirstBytes() const {
  if (habit_ == Habit::kStopsInBody || habit_ == Habit::kClosesInBody)
    return "PUT /-/kv/0 HTTP/1.1\r\nContent-Length: 30000\r\n\r\n" +
           std::string(20'000, 'x');
  if (habit_ == Habit::kIgnoresRefusal)
    return "PUT /-/kv/0 HTTP/1.1\r\nContent-Length: 100000000\r\n\r\nx";
  if (habit_ < Habit::kReadsNothing) return "GET /-/kv/0 HTTP/1.1\r\nX: ";
  std::string requests;
  for (uint64_t key = 0; key < kPipelinedRequests; ++key)
    requests += habit_ == Habit::kPipelines
                    ? "GET /-/livez HTTP/1.1\r\n\r\n"
                    : fmt::format("GET /-/kv/{} HTTP/1.1\r\n\r\n", key);
  return requests;
}

void SlowClient::Write(std::string bytes) {
  socket_->Write({{std::move(bytes), {}}}, raft::http::kNoLimit,
                 [](const raft::Result<void>&) {});
}

void SlowClient::Read() {
  socket_->Read(
      raft::http::kNoLimit,
      [weak = weak_from_this()](const raft::Result<std::string_view>& bytes) {
        const auto self = weak.lock();
        if (self == nullptr || !bytes || bytes->empty()) return;
        self->responses_ += *bytes;
        self->Read();
      });
}

// These requests need no disk and no peer. An overloaded server may close.
void SlowClient::CountResponses() {
  const Endpoint& own = socket_->endpoint();
  size_t count = 0;
  for (size_t at = 0;
       (at = responses_.find("HTTP/1.1 200", at)) != std::string::npos; ++at)
    ++count;
  if (count != kPipelinedRequests && !own.failed && own.far->held &&
      !own.far->ends) {
    run_.events.Violate(
        kResponsesAreValid, "pipelining",
        "member {} has served {} of {} requests that were sent at once",
        own.far->machine, count, kPipelinedRequests);
  }
  socket_->Close();
}

// A server with too many connections may close this one early.
void SlowClient::CheckLinger() {
  const uint64_t ms = run_.settings.linger_ms;
  const Micros limit = ms == 0 ? 30 * kSecond : ms * kMillisecond;
  const Endpoint& own = socket_->endpoint();
  const Endpoint& server = *own.far;
  const Micros waited = run_.now() - connected_at_;
  const bool is_intact = is_same_process_() && !own.failed && !server.failed;
  if (server.held && is_intact && waited <= limit + kSecond) {
    Write("x");
    return alarm_.Set(run_.now() + kSecond);
  }
  const bool is_early = waited < limit && run_.settings.client_connections == 0;
  if (is_intact && responses_.starts_with("HTTP/1.1 413")) {
    if (server.held || is_early) {
      run_.events.Violate(kConnectionsAreManaged, "linger",
                          "member {} has {} a refused request after {}; it is "
                          "to discard the rest for {}",
                          server.machine, server.held ? "not closed" : "closed",
                          SecondsText(waited), SecondsText(limit));
    } else if (waited >= limit) {
      run_.events.Reach(Milestone::kLingerEnded);
    }
  }
  socket_->Close();
}

// A head may take 10 s. A body may pause for 5 s, and as long after a 503.
void SlowClient::Look() {
  if (habit_ == Habit::kPipelines) return CountResponses();
  if (habit_ == Habit::kIgnoresRefusal) return CheckLinger();
  if (habit_ == Habit::kClosesInBody) return socket_->Close();
  constexpr Micros kLimit = 10 * kSecond;
  const Endpoint& server = *socket_->endpoint().far;
  const Micros waited = run_.now() - connected_at_;
  if (server.held && waited <= kLimit) {
    if (habit_ == Habit::kTrickles) Write("x");
    return alarm_.Set(run_.now() + kSecond);
  }
  if (habit_ != Habit::kReadsNothing && server.received > 0 &&
      waited >= kSilenceLimit) {
    if (server.held) {
      run_.events.Violate(kConnectionsAreManaged, "slow_client",
                          "member {} has waited for {} for the rest of a "
                          "request; the limit is {}",
                          server.machine, SecondsText(waited),
                          SecondsText(kLimit));
    } else {
      run_.events.Reach(Milestone::kSlowClientClosed);
    }
  }
  socket_->Close();
}

}  // namespace harness::server_sim
