// HttpTransport beside slow and silent peers, with its shipped time limits.
#include <gtest/gtest.h>

#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/backends/server/run.h"
#include "harness/backends/server/test_network.h"
#include "raft/cluster/http/peer/http_transport.h"

namespace harness::server_sim {
namespace {

using raft::MessageType;

struct TimedPeer final : raft::Receiver {
  TimedPeer(TestNetwork& network, NodeId id)
      : transport(network.loop(id), OptionsOf(id),
                  {.host = Tcp::HostOf(id), .port = kPeerPort}) {
    EXPECT_TRUE(transport.Start(*this));
    for (NodeId peer = 1; peer <= 3; ++peer)
      EXPECT_TRUE(transport.SetMember(peer, PeerUrl(peer)));
  }
  static raft::http::PeerOptions OptionsOf(NodeId id) {
    raft::http::PeerOptions options;
    options.own.node = id;
    return options;
  }

  raft::Result<void> Deliver(raft::Message&& message) override {
    received.push_back(std::move(message));
    return {};
  }
  void Unreachable(NodeId id) override { unreachable.insert(id); }
  void SnapshotEnded(NodeId /*id*/, bool arrived) override {
    snapshots.push_back(arrived);
  }
  void Removed() override {}

  std::vector<raft::Message> received;
  std::set<NodeId> unreachable;
  std::vector<bool> snapshots;
  raft::http::HttpTransport transport;
};

// Node 1 sends. Its link to node 2 carries 1 MB/s.
class TransportTiming : public ::testing::Test {
 protected:
  TransportTiming() {
    network_.tcp.link(1, 2).bytes_per_second = 1'000'000;
    network_.Wait(kSecond);
  }

  void Send(MessageType type, size_t bytes = 0, NodeId to = 2) {
    raft::Message message = {
        .type = type, .to = to, .from = 1, .commit = ++sent_};
    if (bytes > 0)
      message.entries.push_back(
          {.data = raft::Payload(std::string(bytes, 'x'))});
    one_.transport.Send(std::move(message));
  }
  // Node 2 then opens no streams, so node 1 must post.
  void GiveTwoAWrongAddress() {
    EXPECT_TRUE(two_.transport.SetMember(1, PeerUrl(9)));
    network_.Wait(kSecond);
  }
  void Cut() {
    network_.tcp.link(1, 2).cut = network_.tcp.link(2, 1).cut = true;
  }
  Micros TimeUntilTwoHas(size_t count) {
    return network_.WaitUntil([&] { return two_.received.size() >= count; });
  }
  void ExpectAVoteToPassBulkData() {
    for (const auto type :
         {MessageType::kProp, MessageType::kApp, MessageType::kSnap})
      Send(type, 8'000'000);
    network_.Wait(kSecond);
    Send(MessageType::kVote);
    EXPECT_LT(TimeUntilTwoHas(1), 20 * kMillisecond);
    EXPECT_EQ(two_.received[0].type, MessageType::kVote);
    EXPECT_LT(TimeUntilTwoHas(4), 24 * kSecond) << "slow bytes are no silence";
  }
  void ExpectBytesToBeCounted(MessageType type) {
    two_.received.clear();
    Send(type, 1'000'000);
    for (int look = 0; look < 5; ++look) {
      const auto before = two_.transport.BulkBytesFrom(1);
      network_.Wait(100 * kMillisecond);
      EXPECT_GT(two_.transport.BulkBytesFrom(1), before);
    }
    TimeUntilTwoHas(1);
  }

  TestNetwork network_;
  TimedPeer one_{network_, 1};
  TimedPeer two_{network_, 2};
  TimedPeer three_{network_, 3};
  uint64_t sent_ = 0;
};

TEST_F(TransportTiming, ASilentPeerDelaysNobodyElse) {
  Cut();
  for (int i = 0; i < 70; ++i) Send(MessageType::kApp, 1 << 20);
  Send(MessageType::kHeartbeat, 0, 3);
  network_.Wait(kMillisecond);
  EXPECT_EQ(three_.received.size(), 1U);
  EXPECT_EQ(one_.unreachable, std::set<NodeId>{2}) << "its outbox is full";
}

TEST_F(TransportTiming, AVotePassesBulkDataOnStreams) {
  ExpectAVoteToPassBulkData();
}

TEST_F(TransportTiming, AVotePassesBulkDataInPosts) {
  GiveTwoAWrongAddress();
  ExpectAVoteToPassBulkData();
}

TEST_F(TransportTiming, ProposalsKeepTheirOrderWhenAStreamOpens) {
  GiveTwoAWrongAddress();
  for (const size_t bytes : {2'000'000U, 1U, 100'000U, 1U})
    Send(MessageType::kProp, bytes);
  network_.Wait(100 * kMillisecond);
  EXPECT_TRUE(two_.transport.SetMember(1, PeerUrl(1)));
  EXPECT_LT(TimeUntilTwoHas(4), 2100 * kMillisecond);
  EXPECT_TRUE(
      std::ranges::is_sorted(two_.received, {}, &raft::Message::commit));
}

TEST_F(TransportTiming, AnAppendDoesNotWaitForABacklogOfProposals) {
  for (int i = 0; i < 10; ++i) Send(MessageType::kProp, 1'000'000);
  Send(MessageType::kApp, 1);
  TimeUntilTwoHas(2);
  EXPECT_NE(two_.received[0].type, two_.received[1].type);
}

TEST_F(TransportTiming, CountsOnlyTheBytesOfUnfinishedBulkData) {
  for (const auto type : {MessageType::kHeartbeat, MessageType::kApp})
    Send(type);
  network_.Wait(10 * kSecond);
  EXPECT_EQ(two_.transport.BulkBytesFrom(1), 0U);
  ExpectBytesToBeCounted(MessageType::kApp);
  ExpectBytesToBeCounted(MessageType::kSnap);
  GiveTwoAWrongAddress();
  ExpectBytesToBeCounted(MessageType::kApp);
}

TEST_F(TransportTiming, IdleStreamsStayOpenEvenIfOnlyOneSideCanDial) {
  GiveTwoAWrongAddress();
  one_.unreachable = two_.unreachable = {};
  network_.Wait(100 * kSecond);
  for (const TimedPeer* const peer : {&one_, &two_, &three_})
    EXPECT_TRUE(peer->unreachable.empty());
  EXPECT_TRUE(two_.transport.Status()[0].hears_us);
}

// The streams have last carried bytes at time 0.
TEST_F(TransportTiming, BothEndsOfAStreamNoticeSilenceAfterFiveSeconds) {
  Cut();
  network_.Wait(3900 * kMillisecond);
  EXPECT_TRUE(one_.transport.Status()[0].heard);
  EXPECT_TRUE(one_.transport.Status()[0].hears_us);
  network_.Wait(500 * kMillisecond);
  EXPECT_FALSE(one_.transport.Status()[0].heard);
  EXPECT_FALSE(one_.transport.Status()[0].hears_us);
}

TEST_F(TransportTiming, DialsAgainWheneverAStreamFallsSilent) {
  for (size_t round = 1; round <= 3; ++round) {
    for (const EndpointPtr& end : network_.tcp.connections())
      end->silent = end->far->silent = true;
    network_.Wait(5200 * kMillisecond);
    Send(MessageType::kVote);
    EXPECT_LT(TimeUntilTwoHas(round), kMillisecond);
  }
}

TEST_F(TransportTiming, ASnapshotThatHangsFailsAfterOneMinute) {
  Send(MessageType::kSnap, 500'000);
  network_.Wait(100 * kMillisecond);
  Cut();
  EXPECT_EQ(
      network_.WaitUntil([&] { return !one_.snapshots.empty(); }) / kSecond,
      60U);
  EXPECT_FALSE(one_.snapshots[0]);
}

}  // namespace

}  // namespace harness::server_sim
