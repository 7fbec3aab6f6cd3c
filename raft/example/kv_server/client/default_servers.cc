#include "raft/example/kv_server/client/default_servers.h"

#include <cstdint>
#include <future>
#include <thread>

#include "raft/cluster/http/net/address.h"
#include "raft/cluster/http/net/loop.h"
#include "raft/cluster/http/net/socket.h"

namespace kv {
namespace {

// A port that is silent has a listener too, which is overloaded.
bool HasListener(raft::http::Loop& loop, uint16_t port) {
  constexpr std::chrono::milliseconds kLimit{1000};
  const auto begun = std::chrono::steady_clock::now();
  std::promise<bool> connected;
  std::future<bool> result = connected.get_future();
  raft::http::Connect(loop, {.host = "127.0.0.1", .port = port}, nullptr,
                      kLimit,
                      [&](const raft::Result<raft::http::SocketPtr>& socket) {
                        if (socket) (*socket)->Close();
                        connected.set_value(socket.has_value());
                      });
  const bool accepted = result.get();
  loop.RunAndWait([] {});  // The callback has returned.
  return accepted || std::chrono::steady_clock::now() >= begun + kLimit;
}

}  // namespace

raft::Result<std::vector<std::string>> FindDefaultServers(
    bool tls, std::chrono::milliseconds patience) {
  const auto deadline = std::chrono::steady_clock::now() + patience;
  raft::http::Loop loop;
  for (;;) {
    if (HasListener(loop, 12380) || HasListener(loop, 22380) ||
        HasListener(loop, 32380)) {
      return std::vector<std::string>{"http://127.0.0.1:12380",
                                      "http://127.0.0.1:22380",
                                      "http://127.0.0.1:32380"};
    }
    if (HasListener(loop, 9121)) {
      return std::vector{raft::http::UrlOf({tls, "127.0.0.1", 9121})};
    }
    if (std::chrono::steady_clock::now() >= deadline) {
      return raft::Fail(raft::ErrorCode::kUnavailable,
                        "no server listens on 127.0.0.1 at port 12380, 22380, "
                        "32380 or 9121: give --servers");
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(50));
  }
}

}  // namespace kv
