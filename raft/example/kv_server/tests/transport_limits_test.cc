// A Node sends nothing that the HTTP transport's receiver refuses as too long.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <thread>

#include "raft/cluster/http/peer/test_node.h"
#include "raft/cluster/node/memory_log.h"
#include "raft/cluster/node/testing/cluster.h"
#include "raft/cluster/node/testing/list_machine.h"
#include "raft/example/kv_server/server/peers.h"
#include "raft/wire/encoded_size.h"

namespace raft {
namespace {

constexpr uint64_t kFrameBytes = 64 << 10;
constexpr uint64_t kSnapshotBytes = kSnapshotOverheadBytes + 200'000;
constexpr uint64_t kCommandBytes = kFrameBytes - kCommandOverheadBytes;

http::PeerOptions Limited(NodeId id) {
  http::PeerOptions options = http::TestOptions(id);
  options.frame_bytes_max = kFrameBytes;
  options.snapshot_bytes_max = kSnapshotBytes;
  return options;
}

struct Member {
  Member(NodeId id, uint64_t snapshot_every)
      : transport(loop, Limited(id), {}) {
    NodeOptions options = TestOptions(id, id == 1 ? 1 : 0);
    options.config.max_size_per_message = kUnlimited;
    options.config.disable_proposal_forwarding = false;
    options.tick = std::chrono::milliseconds(10);
    options.snapshot_every = snapshot_every;
    options.log_kept = 0;
    node = Node::Start(options, std::make_unique<MemoryLog>(), peers, machine)
               .value();
  }
  std::string Address() const {
    return "http://127.0.0.1:" + std::to_string(transport.port());
  }
  Answer Write(uint64_t bytes) {
    return node->Propose(Payload(std::string(bytes, 'x')), 6000);
  }
  std::string Text() { return node->ReadLocally("", 6000).value; }

  http::Loop loop;
  http::HttpTransport transport;
  kv::Peers peers{transport, {}};
  ListMachine machine;
  std::unique_ptr<Node> node;
};

bool Eventually(const std::function<bool()>& holds) {
  for (int i = 0; i < 3000 && !holds(); ++i) {
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  return holds();
}

bool Leads(Member& member) {
  return Eventually([&] {
    return member.node->GetGlance().soft_state.role == Role::kLeader;
  });
}

bool Joins(Member& learner, Member& leader) {
  return leader.peers.SetMember(2, learner.Address()) &&
         learner.peers.SetMember(1, leader.Address()) &&
         leader.node->Change(ChangeOf(ConfChangeType::kAddLearnerNode, 2), 6000)
                 .outcome == Outcome::kApplied &&
         Eventually([&] { return learner.Text() == leader.Text(); });
}

TEST(TransportLimits, AppendsAndCommandsFitAFrame) {
  Member leader(1, 0);
  Member learner(2, 0);
  ASSERT_TRUE(Leads(leader));
  for (int i = 0; i < 100; ++i) leader.Write(5000);
  ASSERT_TRUE(Joins(learner, leader));
  EXPECT_EQ(learner.Write(kCommandBytes).outcome, Outcome::kApplied);
  EXPECT_EQ(leader.Write(kCommandBytes + 1).reason, Reason::kRejected);
}

TEST(TransportLimits, TheLargestSnapshotIsSentAndNoLargerOneIsMade) {
  Member leader(1, 1);
  Member learner(2, 0);
  ASSERT_TRUE(Leads(leader));
  for (int i = 0; i < 4; ++i) leader.Write(49'999);
  const auto glance = [&] { return leader.node->GetGlance(); };
  ASSERT_TRUE(Eventually([&] { return glance().first > glance().applied; }));
  ASSERT_TRUE(Joins(learner, leader));
  EXPECT_EQ(learner.Text().size(), 200'000U);
  leader.Write(1);
  EXPECT_TRUE(Eventually(
      [&] { return glance().complaint.contains("at most 200000"); }));
}

Message AppendOf(uint64_t encoded_bytes) {
  Message message = http::MessageTo(2, MessageType::kApp, 2);
  message.entries.push_back({2, 1, Payload(std::string(kFrameBytes, 'e'))});
  const uint64_t overhead = wire::EncodedSize(message) - kFrameBytes;
  message.entries[0].data = Payload(std::string(encoded_bytes - overhead, 'e'));
  return message;
}

TEST(TransportLimits, AReceiverTakesAFrameAtItsLimitAndNoLongerOne) {
  for (const bool streams : {false, true}) {
    http::TestNode one(http::TestOptions(1));
    http::TestNode two(Limited(2));
    ASSERT_TRUE(one.transport.SetMember(2, two.address()));
    if (streams) {
      ASSERT_TRUE(two.transport.SetMember(1, one.address()));
      one.AwaitStreams();
    }
    one.transport.Send(AppendOf(kFrameBytes));
    EXPECT_EQ(wire::EncodedSize(two.messages.Take()), kFrameBytes);
    one.transport.Send(AppendOf(kFrameBytes + 1));
    EXPECT_EQ(one.unreachable.Take(), 2U);
    EXPECT_EQ(two.messages.size(), 0U);
  }
}

TEST(TransportLimits, AReceiverTakesASnapshotAtItsLimitAndNoLongerOne) {
  http::TestNode one(http::TestOptions(1));
  http::TestNode two(Limited(2));
  ASSERT_TRUE(one.transport.SetMember(2, two.address()));
  const uint64_t overhead =
      wire::EncodedSize(http::SnapshotTo(2, kSnapshotBytes)) - kSnapshotBytes;
  for (const uint64_t excess : {0, 1}) {
    one.transport.Send(http::SnapshotTo(2, kSnapshotBytes - overhead + excess));
    EXPECT_EQ(one.snapshots.Take().second, excess == 0);
  }
  EXPECT_EQ(wire::EncodedSize(two.messages.Take()), kSnapshotBytes);
  EXPECT_EQ(two.messages.size(), 0U);
}

}  // namespace
}  // namespace raft
