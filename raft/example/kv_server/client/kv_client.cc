#include "raft/example/kv_server/client/kv_client.h"

#include <fmt/format.h>

#include <algorithm>
#include <future>
#include <random>
#include <set>
#include <thread>
#include <utility>

#include "raft/base/payload.h"
#include "raft/cluster/http/net/address.h"

namespace kv {
namespace {

using raft::http::Request;
using raft::http::Response;
using std::chrono::milliseconds;
using Clock = std::chrono::steady_clock;

// A server that is asked again is given some time.
constexpr milliseconds kPause{100};
constexpr size_t kAnswerBytesMax = 1 << 30;
constexpr size_t kRedirectsMax = 3;  // In a row.

constexpr unsigned kNoSessions = 422;  // With --compat raftexample.

// True if another try may tell more.
bool IsOpen(unsigned status) { return status == 503 || status == 504; }

// True if the response is the session's, and so holds for every attempt.
bool IsOfSession(const Response& response) {
  return response.status != 400 && !response.headers.Get("Raft-Index").empty();
}

// The address of a server that a redirection leads to: all before the path.
std::string ServerIn(std::string_view location) {
  const size_t host = location.find("://");
  if (host == std::string_view::npos) return {};
  return std::string(location.substr(0, location.find('/', host + 3)));
}

uint64_t Drawn() {
  std::random_device random;
  return uint64_t{random()} << 32 | random();
}

}  // namespace

raft::Result<std::unique_ptr<KvClient>> KvClient::Make(
    KvClientOptions options) {
  if (options.servers.empty()) {
    return raft::Fail(raft::ErrorCode::kBadConfig, "no server address given");
  }
  for (const std::string& server : options.servers) {
    const auto address = raft::http::ParseAddress(server);
    if (!address) return std::unexpected(address.error());
  }
  return std::unique_ptr<KvClient>(new KvClient(std::move(options)));
}

KvClient::KvClient(KvClientOptions options)
    : options_(std::move(options)), id_(Drawn()) {}

KvClient::~KvClient() {
  loop_.RunAndWait([this] { connections_.clear(); });
}

// The position comes from a linearizable read, because that of a lagging member
// could be so old that the write is taken for a late retry.
raft::Result<Response> KvClient::Write(Request request) {
  const auto deadline = Clock::now() + options_.patience;
  if (position_.empty()) {
    Request read;
    read.target = "/-/members";
    auto answer = CallUntil(read, Retry::kIdempotent, deadline);
    if (!answer || answer->status != 200) return answer;
    position_ = answer->headers.Get("Raft-Index");
  }
  const Request plain = request;
  request.headers.Add("Client-Id", fmt::to_string(id_));
  request.headers.Add("Client-Sequence", fmt::to_string(++sequence_));
  request.headers.Add("Client-Since", position_);
  auto answer = CallUntil(request, Retry::kInSession, deadline);
  if (answer && answer->status == kNoSessions) {
    return CallUntil(plain, Retry::kNever, deadline);
  }
  position_ = answer ? answer->headers.Get("Raft-Index") : "";
  return answer;
}

raft::Result<Response> KvClient::Call(Request request) {
  return CallUntil(request, Retry::kIdempotent,
                   Clock::now() + options_.patience);
}

raft::Result<Response> KvClient::CallUntil(const Request& request, Retry retry,
                                           Clock::time_point deadline) {
  std::string heard = "timed out before contacting a server";
  std::string leader;  // Where a redirection led to.
  std::set<std::string> full;  // The servers that had no room.
  auto failure = raft::ErrorCode::kUnavailable;
  for (size_t tries = 0, redirects = 0;;) {
    const auto left =
        std::chrono::duration_cast<milliseconds>(deadline - Clock::now());
    if (left.count() <= 0) return raft::Fail(failure, heard);
    const std::string server =
        leader.empty() ? options_.servers[server_] : std::exchange(leader, {});
    auto answer = CallOnce(server, request,
                           retry == Retry::kNever
                               ? left
                               : std::min(left, kOneServerMax));
    if (answer && answer->status == 307) {
      leader = ServerIn(answer->headers.Get("Location"));
      const auto next = raft::http::ParseAddress(leader);
      // TLS is never given up.
      if (next && (next->tls || !server.starts_with("https:")) &&
          ++redirects <= kRedirectsMax) {
        continue;
      }
      answer->body = fmt::format(
          "not following {} to '{}': check the leader's --advertise",
          redirects > kRedirectsMax ? "further redirects" : "the redirect",
          std::exchange(leader, {}));
    } else if (answer && answer->status == 507) {
      answer->body = fmt::format("{}: {}", server, answer->body);
      while (answer->body.ends_with('\n')) answer->body.pop_back();
      if (!full.insert(server).second || options_.servers.size() == 1) {
        // The refusal is about this attempt only; an earlier one may take
        // effect.
        if (failure == raft::ErrorCode::kIo) return raft::Fail(failure, heard);
        return answer;
      }
      if (options_.on_refusal != nullptr) options_.on_refusal(answer->body);
      server_ = (server_ + 1) % options_.servers.size();
      if (failure != raft::ErrorCode::kIo) heard = answer->body;
      continue;
    } else if (answer && !IsOpen(answer->status)) {
      // As above, unless the response holds for every attempt.
      const bool is_final =
          retry == Retry::kInSession
              ? IsOfSession(*answer) || answer->status == kNoSessions
              : answer->status < 300;
      if (failure == raft::ErrorCode::kIo && !is_final)
        return raft::Fail(failure, heard);
      return answer;
    }
    const bool unknown =
        answer ? answer->status == 504
               : answer.error().code != raft::ErrorCode::kUnavailable;
    if (unknown && request.method != "GET") failure = raft::ErrorCode::kIo;
    heard =
        fmt::format("{}: {}", server,
                    answer ? answer->body : std::string(answer.error().Text()));
    while (heard.ends_with('\n')) heard.pop_back();
    if (unknown &&
        (retry == Retry::kNever || (answer && IsOfSession(*answer)))) {
      return raft::Fail(failure, heard);
    }
    server_ = (server_ + 1) % options_.servers.size();
    redirects = 0;
    if (++tries % options_.servers.size() == 0) {
      std::this_thread::sleep_for(std::min(left, kPause));
    }
  }
}

raft::Result<Response> KvClient::CallOnce(const std::string& server,
                                          const Request& request,
                                          milliseconds patience) {
  std::promise<raft::Result<Response>> answer;
  loop_.RunAndWait([&] {
    auto& connection = connections_[server];
    if (connection == nullptr) {
      connection = std::make_unique<raft::http::Client>(
          loop_, *raft::http::ParseAddress(server),
          raft::http::ClientOptions{.tls = options_.tls,
                                    .progress = kOneServerMax,
                                    .answer_bytes_max = kAnswerBytesMax});
    }
    connection->Call(request, {}, patience, [&](raft::Result<Response> came) {
      if (!came && !connection->has_sent()) {
        came.error().code = raft::ErrorCode::kUnavailable;
      }
      answer.set_value(std::move(came));
    });
  });
  return answer.get_future().get();
}

}  // namespace kv
