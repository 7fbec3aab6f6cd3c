// What is said of a snapshot whose receiver dies or is slow, and how large one
// may be.
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <chrono>
#include <functional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "raft/base/check.h"
#include "raft/cluster/http/peer/test_node.h"

namespace raft::http {
namespace {

using Clock = std::chrono::steady_clock;

// More than the systems of both ends hold.
constexpr size_t kSlowBytes = 12 << 20;

// Takes one connection by hand, in a thread of its own.
class OneConnection {
 public:
  explicit OneConnection(std::function<void(int socket)> serve)
      : listener_(socket(AF_INET, SOCK_STREAM, 0)) {
    // Small, so that its slowness reaches the other end.
    const int bytes = 128 << 10;
    setsockopt(listener_, SOL_SOCKET, SO_RCVBUF, &bytes, sizeof bytes);
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    auto* raw = reinterpret_cast<sockaddr*>(&address);
    socklen_t size = sizeof address;
    RAFT_CHECK(bind(listener_, raw, size) == 0 && listen(listener_, 9) == 0 &&
                   getsockname(listener_, raw, &size) == 0,
               "cannot listen");
    port_ = ntohs(address.sin_port);
    thread_ = std::thread([this, serve = std::move(serve)] { Serve(serve); });
  }
  ~OneConnection() {
    thread_.join();
    close(listener_);
  }

  std::string address() const {
    return "http://127.0.0.1:" + std::to_string(port_);
  }

 private:
  // Streams and probes are sent away: they are somebody else's test.
  void Serve(const std::function<void(int)>& serve) const {
    for (;;) {
      const int client = accept(listener_, nullptr, nullptr);
      char method = 0;
      const bool post = recv(client, &method, 1, 0) == 1 && method == 'P';
      if (post) serve(client);
      close(client);
      if (post) return;
    }
  }

  int listener_;
  uint16_t port_ = 0;
  std::thread thread_;
};

TEST(Snapshots, HaveFailedWhenTheReceiverDies) {
  TestNode node(TestOptions(1));
  OneConnection dying([](int client) {
    std::vector<char> bytes(100'000);
    recv(client, bytes.data(), bytes.size(), MSG_WAITALL);
  });
  ASSERT_TRUE(node.transport.SetMember(4, dying.address()));
  node.transport.Send(SnapshotTo(4, 10 << 20));
  EXPECT_EQ(node.snapshots.Take(), (std::pair<NodeId, bool>(4, false)));
  EXPECT_EQ(node.unreachable.Take(), 4u);
}

// A leader may know of a member before its transport does, and after.
TEST(Snapshots, HaveFailedWhenTheirReceiverIsNoMember) {
  const std::pair<NodeId, bool> failed(4, false);
  TestNode node(TestOptions(1));
  node.transport.Send(SnapshotTo(4, 10));
  EXPECT_EQ(node.snapshots.Take(), failed);
  HandPeer silent;
  ASSERT_TRUE(node.transport.SetMember(4, silent.address()));
  node.transport.Send(SnapshotTo(4, 10));
  const HandPeer::Posted posted = silent.posts.Take();
  node.transport.RemoveMember(4);
  EXPECT_EQ(node.snapshots.Take(), failed);
  node.transport.Send(SnapshotTo(4, 10));
  EXPECT_EQ(node.snapshots.Take(), failed);
}

TEST(Snapshots, SucceedOnceThoughTheyTakeTenTimesThePatience) {
  PeerOptions options = TestOptions(1);
  options.times.progress = Milliseconds(1000);
  TestNode node(options);
  const auto whole = 10 * options.times.progress;
  OneConnection slow([whole](int client) {
    const auto begun = Clock::now();
    std::vector<char> bytes(32 << 10);
    size_t read = 0;
    while (read < kSlowBytes) {
      const ssize_t some = recv(client, bytes.data(), bytes.size(), 0);
      if (some <= 0) return;
      read += static_cast<size_t>(some);
      std::this_thread::sleep_until(begun + whole * read / kSlowBytes);
    }
    const std::string answer =
        "HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\n";
    send(client, answer.data(), answer.size(), MSG_NOSIGNAL);
    while (recv(client, bytes.data(), bytes.size(), 0) > 0) continue;
  });
  ASSERT_TRUE(node.transport.SetMember(4, slow.address()));
  const auto begun = Clock::now();
  node.transport.Send(SnapshotTo(4, kSlowBytes));
  EXPECT_EQ(node.snapshots.Take(), (std::pair<NodeId, bool>(4, true)));
  EXPECT_GE(Clock::now() - begun, whole);
  EXPECT_EQ(node.snapshots.size(), 0u);
}

// It may be reading one just then.
TEST(Snapshots, NoneIsDeliveredOnceTheReceiverHasStopped) {
  for (int pause = 0; pause < 5; ++pause) {
    TestNode one(TestOptions(1));
    TestNode two(TestOptions(2));
    ASSERT_TRUE(one.transport.SetMember(2, two.address()));
    one.transport.Send(SnapshotTo(2, 50 << 20));
    std::this_thread::sleep_for(pause * Milliseconds(20));
    two.transport.Stop();
    const size_t delivered = two.messages.size();
    const auto [to, arrived] = one.snapshots.Take();
    EXPECT_EQ(to, 2u);
    EXPECT_LE(arrived, delivered == 1);
    EXPECT_EQ(two.messages.size(), delivered);
  }
}

TEST(Snapshots, AreNotBoundByTheLimitOfFrames) {
  TestNode one(TestOptions(1));
  PeerOptions options = TestOptions(2);
  options.frame_bytes_max = 1 << 20;
  TestNode two(options);
  ASSERT_TRUE(one.transport.SetMember(2, two.address()));
  const Message snapshot = SnapshotTo(2, 100 << 20);
  one.transport.Send(Message(snapshot));
  EXPECT_EQ(one.snapshots.Take(), (std::pair<NodeId, bool>(2, true)));
  EXPECT_EQ(two.messages.Take(), snapshot);
  // All else is.
  Message append = MessageTo(2, MessageType::kApp, 2);
  append.entries.push_back(
      {2, 1, Payload(std::string(2 << 20, 'e')), EntryType::kNormal});
  one.transport.Send(std::move(append));
  EXPECT_EQ(one.unreachable.Take(), 2u);
  EXPECT_EQ(two.messages.size(), 0u);
}

}  // namespace
}  // namespace raft::http
