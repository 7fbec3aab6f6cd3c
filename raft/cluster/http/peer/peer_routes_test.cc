// Whom a transport accepts as a peer, and for how long.
#include <gtest/gtest.h>

#include <chrono>
#include <memory>
#include <string>
#include <thread>
#include <utility>

#include "raft/cluster/http/net/test_certificates.h"
#include "raft/cluster/http/peer/test_node.h"
#include "raft/cluster/http/web/client.h"
#include "raft/wire/codec.h"

namespace raft::http {
namespace {

constexpr Milliseconds kWait{40'000};

// Returns the status of the response, also if its body never ends.
unsigned StatusFrom(TestNode& node, const Request& request,
                    const std::shared_ptr<Tls>& tls = nullptr) {
  Arrivals<unsigned> status;
  Loop loop;
  std::unique_ptr<Client> client;
  loop.RunAndWait([&] {
    client = std::make_unique<Client>(
        loop, Address{tls != nullptr, "127.0.0.1", node.transport.port()},
        ClientOptions{.tls = tls, .progress = kWait});
    client->Hear(
        request,
        [&](const Response& head) {
          status.Put(head.status);
          return Result<void>();
        },
        [](std::string_view) { return Result<void>(); },
        [&](const Result<Response>&) { status.Put(0); });
  });
  const unsigned first = status.Take();
  loop.RunAndWait([&] { client.reset(); });
  return first;
}

Request PostBy(NodeId sender, std::string url, NodeId from) {
  Request request = PostRequest({.node = sender, .address = std::move(url)});
  request.body = wire::Encode(MessageTo(1, MessageType::kHeartbeat, 100, from));
  return request;
}

// Node 1 knows node 2 at 127.0.0.2, and that node 3 was removed.
class PeerCertificates : public ::testing::Test {
 protected:
  PeerCertificates() {
    PeerOptions options = TestOptions(1);
    options.times.redial = kWait;
    options.tls = Signed({.name = "one"});
    node_ = std::make_unique<TestNode>(options, 0,
                                       ServerOptions{.tls = options.tls});
    EXPECT_TRUE(node_->transport.SetMember(2, UrlAt("127.0.0.2")));
    node_->transport.RemoveMember(3);
  }

  std::shared_ptr<Tls> Signed(const CertificateWish& wish) {
    return Tls::Load(authority_.Sign(wish)).value();
  }
  // The node has this port on another address, so nobody listens here.
  std::string UrlAt(const std::string& host) const {
    return UrlOf({true, host, node_->transport.port()});
  }

  TestAuthority authority_{"peers"};
  std::unique_ptr<TestNode> node_;
};

TEST_F(PeerCertificates, AMemberNeedsAServerCertificateForItsHost) {
  const Request post = PostBy(2, UrlAt("127.0.0.9"), 2);
  const Request stream = StreamRequest({.node = 2}, 1, StreamKind::kMessages);
  for (const auto& tls :
       {Signed({.name = "a", .host = "127.0.0.2", .usage = "clientAuth"}),
        Signed({.name = "b", .host = "127.0.0.9"})}) {
    EXPECT_EQ(StatusFrom(*node_, post, tls), 412U);
    EXPECT_EQ(StatusFrom(*node_, stream, tls), 412U);
  }
  EXPECT_EQ(node_->messages.size(), 0U);
  const auto two = Signed({.name = "two", .host = "127.0.0.2"});
  EXPECT_EQ(StatusFrom(*node_, post, two), 204U);
  EXPECT_EQ(StatusFrom(*node_, stream, two), 200U);
  EXPECT_EQ(StatusFrom(*node_, PostBy(2, "", 7), two), 204U) << "forwarded";
}

TEST_F(PeerCertificates, AStreamIsOnlyForTheNodeInItsPath) {
  Request stream = StreamRequest({.node = 2}, 1, StreamKind::kMessages);
  const auto nine = Signed({.name = "nine", .host = "127.0.0.9"});
  for (const char* from : {"9", ""}) {
    stream.headers.Set("X-Server-From", from);
    stream.headers.Set("X-PeerURLs", UrlAt("127.0.0.9"));
    EXPECT_EQ(StatusFrom(*node_, stream, nine), 412U);
  }
}

TEST_F(PeerCertificates, AnUnknownSenderMustMatchTheUrlThatItNames) {
  const auto nine = Signed({.name = "nine", .host = "127.0.0.9"});
  for (const std::string& url : {std::string(), UrlAt("127.0.0.8"),
                                 "http" + UrlAt("127.0.0.9").substr(5)}) {
    EXPECT_EQ(StatusFrom(*node_, PostBy(9, url, 9), nine), 412U) << url;
    EXPECT_EQ(StatusFrom(*node_, PostBy(3, url, 2), nine), 412U) << url;
  }
  EXPECT_EQ(StatusFrom(*node_, PostBy(9, UrlAt("127.0.0.9"), 9), nine), 204U);
  EXPECT_EQ(StatusFrom(*node_, PostBy(3, UrlAt("127.0.0.9"), 3), nine), 403U);
}

size_t PeersOf(TestNode& node) {
  node.loop.RunAndWait([] {});
  return node.transport.Status().size();
}

TEST(Strangers, ARefusedPostIntroducesNobody) {
  const HandPeer stranger;
  TestNode node(TestOptions(1));
  Request post = PostBy(9, stranger.address(), 9);
  node.judge = [](const Message&) { return Fail(ErrorCode::kUnavailable); };
  EXPECT_EQ(StatusFrom(node, post), 500U);
  post.body = "\xff";
  EXPECT_EQ(StatusFrom(node, post), 400U);
  post.body = wire::Encode(MessageTo(4, MessageType::kHeartbeat, 1, 9));
  EXPECT_EQ(StatusFrom(node, post), 412U);
  EXPECT_EQ(PeersOf(node), 0U);
}

TEST(Strangers, ASilentOneIsForgottenUnlessItHasBecomeAMember) {
  const HandPeer stranger;
  const HandPeer member;
  PeerOptions options = TestOptions(1);
  options.times.introduced = Milliseconds(20);
  TestNode node(options);
  EXPECT_EQ(StatusFrom(node, PostBy(8, member.address(), 8)), 204U);
  ASSERT_TRUE(node.transport.SetMember(8, member.address()));
  EXPECT_EQ(StatusFrom(node, PostBy(9, stranger.address(), 9)), 204U);
  const auto end = std::chrono::steady_clock::now() + kAwaitMax;
  while (PeersOf(node) > 1 && std::chrono::steady_clock::now() < end) {
    std::this_thread::sleep_for(Milliseconds(5));
  }
  ASSERT_EQ(PeersOf(node), 1U);
  EXPECT_EQ(node.transport.Status().front().id, 8U);
}

TEST(ApplicationCalls, ReachTheHandlerOfAMemberThatKnowsTheCaller) {
  TestNode one(TestOptions(1));
  TestNode two(TestOptions(2));
  const auto call = [&] {
    Arrivals<Result<Response>> response;
    one.transport.CallMember(2, "ping", kWait, [&](Result<Response> got) {
      response.Put(std::move(got));
    });
    return response.Take();
  };
  two.transport.ServeMembers([](const std::string& body, Answer answer) {
    answer.Send({.body = body + " pong"});
  });
  EXPECT_EQ(call().error().code, ErrorCode::kUnavailable);
  ASSERT_TRUE(one.transport.SetMember(2, two.address()));
  EXPECT_EQ(call().value().status, 503U);
  one.Meet(two);
  EXPECT_EQ(call().value().body, "ping pong");
  two.transport.ServeMembers(nullptr);
  EXPECT_EQ(call().value().status, 503U);
}

}  // namespace
}  // namespace raft::http
