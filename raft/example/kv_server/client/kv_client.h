// KvClient: asks a cluster, whichever of its members answers.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "raft/base/error.h"
#include "raft/cluster/http/net/loop.h"
#include "raft/cluster/http/net/tls.h"
#include "raft/cluster/http/web/client.h"
#include "raft/cluster/http/web/request.h"

namespace kv {

struct KvClientOptions {
  std::vector<std::string> servers;  // Where they listen for clients.
  std::chrono::milliseconds patience{10'000};
  std::shared_ptr<raft::http::Tls> tls = nullptr;
  // Called with the server and its reason when a write finds no room there,
  // before the next server is tried.
  std::function<void(const std::string&)> on_refusal = nullptr;
};

// A request goes to one server after the other until one knows what became of
// it. A write carries a session's number, so that however often it is sent it
// takes effect once. For one thread.
class KvClient {
 public:
  // A server that is silent does not use up all of the time.
  static constexpr std::chrono::milliseconds kOneServerMax{3'000};

  // kBadConfig if there is no server, or an address is none.
  static raft::Result<std::unique_ptr<KvClient>> Make(KvClientOptions options);
  ~KvClient();

  // The answer: done, or refused for good. If the time is up, an error with the
  // last that was heard: kUnavailable if it has surely changed nothing, kIo if
  // that is not known.
  raft::Result<raft::http::Response> Call(raft::http::Request request);
  // The same, in the session. Where raftexample takes part there are none, so a
  // write with an unknown outcome is not repeated.
  raft::Result<raft::http::Response> Write(raft::http::Request request);
  // One attempt at one server. kUnavailable if nothing was sent.
  raft::Result<raft::http::Response> CallOnce(
      const std::string& server, const raft::http::Request& request,
      std::chrono::milliseconds patience = kOneServerMax);

  const KvClientOptions& options() const { return options_; }

 private:
  // What makes a second attempt safe after an unknown outcome.
  enum class Retry : uint8_t { kIdempotent, kInSession, kNever };

  explicit KvClient(KvClientOptions options);
  raft::Result<raft::http::Response> CallUntil(
      const raft::http::Request& request, Retry retry,
      std::chrono::steady_clock::time_point deadline);

  const KvClientOptions options_;
  const uint64_t id_;
  uint64_t sequence_ = 0;
  std::string position_;  // The last Raft-Index of a Write; empty: none yet.
  size_t server_ = 0;  // The one that has answered last.
  raft::http::Loop loop_;
  // Of the loop's thread: connections, by address.
  std::map<std::string, std::unique_ptr<raft::http::Client>> connections_;
};

}  // namespace kv
