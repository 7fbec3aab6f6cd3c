// Clients that exceed a server's limits get a response, not a reset.
#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/backends/server/test_network.h"
#include "raft/cluster/http/net/await.h"
#include "raft/cluster/http/net/loop.h"
#include "raft/cluster/http/net/socket.h"
#include "raft/cluster/http/web/server.h"

namespace raft::http {
namespace {

constexpr Milliseconds kPatience{40'000};
constexpr size_t kLargeBytes = 4 << 20;  // More than socket buffers hold.

// Leaves every response to the test.
class OverloadTest : public ::testing::Test, public Handler {
 protected:
  template <typename T>
  T Take(Arrivals<T>& arrivals) {
    network_.WaitUntil([&] { return arrivals.size() > 0; });
    return arrivals.Take();
  }

  std::optional<Response> Refuse(const Request&) override { return {}; }
  uint64_t BodyBytesMax(const Request&) override { return 2 * kLargeBytes; }
  uint64_t ContentLengthMax(const Request&) override { return 2 * kLargeBytes; }
  void Handle(Request&&, Answer answer) override {
    pending_.Put(std::move(answer));
  }

  void Serve(ServerLimits limits) {
    limits.progress = kPatience;
    server_ = *Server::Open(loop_, *this, {.limits = limits});
  }

  // Connects, and returns once all bytes are written.
  SocketPtr Send(std::string bytes) {
    Arrivals<Result<void>> written;
    Connect(
        loop_,
        {.host = harness::server_sim::Tcp::HostOf(1), .port = server_->port()},
        nullptr, kPatience, [&](const Result<SocketPtr>& socket) {
          sockets_.push_back(socket.value());
          sockets_.back()->Write(
              {{std::move(bytes), {}}}, kPatience,
              [&](const Result<void>& done) { written.Put(done); });
        });
    const Result<void> result = Take(written);
    EXPECT_TRUE(result) << result.error().Text();
    return sockets_.back();
  }

  std::string FirstBytes(const SocketPtr& socket) {
    Arrivals<std::string> read;
    loop_.Post([&] {
      socket->Read(kPatience, [&](const Result<std::string_view>& bytes) {
        read.Put(std::string(bytes ? *bytes : bytes.error().Text()));
      });
    });
    return Take(read).substr(0, 300);
  }

  void ExpectOverloaded(const SocketPtr& socket) {
    const std::string head = FirstBytes(socket);
    EXPECT_TRUE(head.starts_with("HTTP/1.1 503 ")) << head;
    EXPECT_TRUE(head.contains("\r\nRetry-After: 1\r\n")) << head;
  }

  static std::string Put(size_t announced, size_t sent) {
    return "PUT / HTTP/1.1\r\nContent-Length: " + std::to_string(announced) +
           "\r\n\r\n" + std::string(sent, 'x');
  }

  harness::server_sim::TestNetwork network_;
  Loop& loop_ = network_.loop(1);
  Arrivals<Answer> pending_;
  std::unique_ptr<Server> server_;
  std::vector<SocketPtr> sockets_;
};

TEST_F(OverloadTest, AnOversizedBodyIsRefusedAtItsHeadAndMayStillBeSent) {
  Serve({});
  for (const size_t sent : {size_t{0}, 3 * kLargeBytes}) {
    EXPECT_TRUE(FirstBytes(Send(Put(3 * kLargeBytes, sent)))
                    .starts_with("HTTP/1.1 413 "));
  }
}

TEST_F(OverloadTest, AClientBeyondTheConnectionLimitGets503) {
  Serve({.connections_max = 1});
  const SocketPtr first = Send(Put(0, 0));
  Answer answer = Take(pending_);
  for (const size_t bytes : {size_t{0}, kLargeBytes, size_t{1}}) {
    ExpectOverloaded(Send(Put(bytes, bytes)));
  }
  answer.Send({.status = 204});
  EXPECT_TRUE(FirstBytes(first).starts_with("HTTP/1.1 204 "));
}

TEST_F(OverloadTest, AnUploadBeyondTheMemoryLimitGets503) {
  Serve({.bytes_max = 1 << 20, .head = kPatience});
  Send("GET / HTTP/1.1\r\n\r\n");
  Take(pending_).Send({.body = std::string(kLargeBytes, 'x')});
  ExpectOverloaded(Send(Put(kLargeBytes, kLargeBytes)));
  EXPECT_EQ(pending_.size(), 0U);
}

TEST_F(OverloadTest, OnlyTheResponseToAGetIsReplacedWhenMemoryIsShort) {
  Serve({.bytes_max = 1 << 20, .head = kPatience});
  const auto respond = [this](const std::string& request) {
    SocketPtr socket = Send(request);
    Take(pending_).Send({.body = std::string(kLargeBytes, 'x')});
    return socket;
  };
  const std::string get = "GET / HTTP/1.1\r\n\r\n";
  EXPECT_TRUE(FirstBytes(respond(get)).starts_with("HTTP/1.1 200 "));
  ExpectOverloaded(respond(get));
  EXPECT_TRUE(FirstBytes(respond(Put(0, 0))).starts_with("HTTP/1.1 200 "));
}

}  // namespace
}  // namespace raft::http
