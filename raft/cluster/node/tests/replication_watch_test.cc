// When a leader gives up, tick by tick. drive=server tests the whole mechanism.
#include "raft/cluster/node/loop/replication_watch.h"

#include <gtest/gtest.h>

#include <functional>
#include <memory>
#include <utility>

#include "raft/cluster/node/memory_log.h"

namespace raft {
namespace {

// Member 1 of 5 leads, and no follower acknowledges its first entry.
class ReplicationWatchTest : public ::testing::Test {
 protected:
  static constexpr uint64_t kTimeout = 10;
  static constexpr uint64_t kNever = 100 * kTimeout;

  RawNode NewNode() {
    options_.config = Config::Recommended(1);
    options_.config.pre_vote = false;
    Snapshot start;
    start.index = start.term = 1;
    start.conf_state.voters = {1, 2, 3, 4, 5};
    EXPECT_TRUE(storage_.ApplySnapshot(std::make_shared<Snapshot>(start)));
    storage_.SetHardState({.term = 1, .commit = 1});
    return RawNode::Create(options_.config, storage_).value();
  }

  void Store() {
    for (Ready ready; node_.HasReady(); node_.Advance()) {
      node_.TakeReady(ready);
      storage_.Append(ready.entries);
    }
  }

  Message From(NodeId id, MessageType type) const {
    return {.type = type, .to = 1, .from = id, .term = node_.core().term()};
  }

  // Elects the member, and returns for how many ticks it leads. `edit` changes
  // the response of a healthy follower that receives no bytes.
  uint64_t Lead(const std::function<void(Message&, uint64_t tick)>& edit =
                    [](Message&, uint64_t) {}) {
    watch_.Tick(false);
    EXPECT_TRUE(node_.Campaign());
    Store();
    for (NodeId id = 2; id <= 3; ++id)
      EXPECT_TRUE(node_.Step(From(id, MessageType::kVoteResp)));
    Store();
    uint64_t tick = 0;
    for (; tick < kNever && node_.core().role() == Role::kLeader; ++tick) {
      for (NodeId id = 2; id <= 5; ++id) {
        Message response = From(id, MessageType::kHeartbeatResp);
        response.vote = 1;
        edit(response, tick);
        health_.OnHeartbeatResponse(response);
        watch_.OnHeartbeatResponse(response);
      }
      health_.Tick();
      watch_.Tick(false);
    }
    return tick;
  }

  NodeOptions options_;
  MemoryStorage storage_;
  RawNode node_ = NewNode();
  MemoryLog log_;
  DiskHealth health_{options_, node_, log_};
  ReplicationWatch watch_{options_, node_, health_, nullptr};
};

TEST_F(ReplicationWatchTest, StepsDownAndLetsOthersCampaignFirst) {
  EXPECT_EQ(Lead() / kTimeout, 3U);
  EXPECT_TRUE(watch_.Problem().contains("stepped down"));
  EXPECT_TRUE(watch_.DefersCampaign());
  EXPECT_EQ(health_.TimeoutsBeforeCampaign(), 2U) << "it counts as unfit";
  for (uint64_t tick = 0; tick < 10 * kTimeout; ++tick) watch_.Tick(false);
  EXPECT_FALSE(watch_.DefersCampaign());
  EXPECT_EQ(watch_.Problem(), "");
}

TEST_F(ReplicationWatchTest, RepeatsBackOff) {
  for (const uint64_t timeouts : {3U, 6U, 12U, 24U, 48U, 96U, 96U})
    EXPECT_EQ(Lead() / kTimeout, timeouts);
}

TEST_F(ReplicationWatchTest, BytesThatMoveToAQuorumAreProgress) {
  EXPECT_EQ(Lead([](Message& response, uint64_t tick) {
              if (response.from <= 3) response.vote += tick / 5;
            }),
            kNever);
  EXPECT_EQ(watch_.Problem(), "");
}

TEST_F(ReplicationWatchTest, BytesThatMoveToAMinorityAreNot) {
  EXPECT_LT(Lead([](Message& response, uint64_t tick) {
              if (response.from == 2) response.vote += tick;
            }),
            4 * kTimeout);
}

TEST_F(ReplicationWatchTest, APrefixAfterEachRedialIsNoProgress) {
  EXPECT_LT(Lead([](Message& response, uint64_t tick) {
              response.vote += (tick + (6 * response.from)) / 25;
            }),
            10 * kTimeout);
}

TEST_F(ReplicationWatchTest, OnlyReportsIfTheTransportCannotCount) {
  EXPECT_EQ(Lead([](Message& response, uint64_t) { response.vote = 0; }),
            kNever);
  EXPECT_TRUE(watch_.Problem().contains("entry 2 ")) << watch_.Problem();
}

TEST_F(ReplicationWatchTest, OnlyReportsIfTooFewOthersAreHealthy) {
  EXPECT_EQ(Lead([](Message& response, uint64_t) {
              if (response.from == 2) response.commit = 2;  // Its disk is slow.
              if (response.from == 3) response.term = 0;  // It does not answer.
            }),
            kNever);
  EXPECT_NE(watch_.Problem(), "");
}

TEST_F(ReplicationWatchTest, OnlyReportsIfYieldingIsOff) {
  options_.yields_when_sick = false;
  EXPECT_EQ(Lead(), kNever);
  EXPECT_NE(watch_.Problem(), "");
}

}  // namespace
}  // namespace raft
