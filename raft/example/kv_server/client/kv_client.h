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
  // kBadConfig if there is no server, or an address is none.
  static raft::Result<std::unique_ptr<KvClient>> Make(KvClientOptions options);
  ~KvClient();

  // The answer: done, or refused for good. If the time is up, an error with the
  // last that was heard: kUnavailable if it has surely changed nothing, kIo if
  // that is not known.
  raft::Result<raft::http::Response> Call(raft::http::Request request);
  // The same, in the session. The cluster keeps those of its last clients only.
  // Where raftexample takes part there are none, and it may be done twice.
  raft::Result<raft::http::Response> Write(raft::http::Request request);

  const KvClientOptions& options() const { return options_; }

 private:
  explicit KvClient(KvClientOptions options);
  raft::Result<raft::http::Response> CallOnce(
      const std::string& server, const raft::http::Request& request,
      std::chrono::milliseconds patience);

  const KvClientOptions options_;
  const uint64_t id_;
  uint64_t sequence_ = 0;
  size_t server_ = 0;  // The one that has answered last.
  raft::http::Loop loop_;
  // Of the loop's thread: connections, by address.
  std::map<std::string, std::unique_ptr<raft::http::Client>> connections_;
};

}  // namespace kv
