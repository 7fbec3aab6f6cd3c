#include "raft/core/raft.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "raft/base/fingerprint.h"
#include "raft/base/jitter.h"
#include "raft/base/logger.h"
#include "raft/base/payload.h"
#include "raft/core/config.h"
#include "raft/storage/memory_storage.h"
#include "raft/storage/test_data.h"
#include "raft/types.h"

namespace raft {
namespace {

using enum MessageType;

uint64_t FingerprintOf(const Raft& node) {
  Fingerprint fingerprint;
  node.AddTo(fingerprint);
  return fingerprint.Get();
}

struct LoggedText : Logger {
  bool Wants(LogLevel /*level*/) const override { return true; }
  void Write(LogLevel /*level*/, std::string_view line) override {
    text += line;
  }
  std::string text;
};

// The voters 1 to 3, with a snapshot at index 1 of term 1.
class CoreTest : public testing::Test {
 protected:
  CoreTest() {
    EXPECT_TRUE(storage_.ApplySnapshot(SnapshotOf(1, 1, {1, 2, 3})));
    storage_.SetHardState({.term = 1, .commit = 1});
  }

  // A timeout is longer by 1 tick for each earlier draw in its term.
  Raft Follower(NodeId id) const {
    Config config = Config::Recommended(id);
    config.pre_vote = false;
    config.async_storage_writes = true;
    config.logger = logger_;
    config.heartbeat_tick = heartbeat_tick_;
    config.jitter = [](const JitterInput& input) { return input.draw; };
    return Raft::Create(config, storage_).value();
  }

  // Node 1 in term 2. Its peers have committed entry 2, which it has not yet
  // handed to its storage.
  Raft Leader() const {
    Raft node = Follower(1);
    EXPECT_TRUE(node.Step({.type = kHup}));
    for (const NodeId peer : {1, 2}) {
      EXPECT_TRUE(
          node.Step({.type = kVoteResp, .to = 1, .from = peer, .term = 2}));
    }
    for (const NodeId peer : {2, 3}) {
      EXPECT_TRUE(node.Step(
          {.type = kAppResp, .to = 1, .from = peer, .term = 2, .index = 2}));
    }
    EXPECT_EQ(node.log().committed(), 2);
    return node;
  }

  MemoryStorage storage_;
  Logger* logger_ = nullptr;
  uint64_t heartbeat_tick_ = 1;
};

TEST_F(CoreTest, ARecommendedLeaderStepsDownWhenItIsRemoved) {
  Raft node = Leader();
  ConfChangeV2 change;
  change.changes.push_back({ConfChangeType::kRemoveNode, 1});
  ASSERT_TRUE(node.ApplyConfChange(change));
  EXPECT_EQ(node.role(), Role::kFollower);
}

TEST_F(CoreTest, ACheckQuorumMessageDeposesALeaderWithSilentPeers) {
  Raft node = Leader();
  ASSERT_TRUE(node.Step({.type = kCheckQuorum}));
  EXPECT_EQ(node.role(), Role::kLeader);
  ASSERT_TRUE(node.Step({.type = kCheckQuorum}));
  EXPECT_EQ(node.role(), Role::kFollower);
}

TEST_F(CoreTest, EachTimeoutOfATermIsANewDraw) {
  Raft node = Follower(1);
  ASSERT_TRUE(node.Step({.type = kHup}));
  const uint64_t first = node.drawn_election_timeout();
  ASSERT_TRUE(node.Step({.type = kHeartbeat, .to = 1, .from = 2, .term = 2}));
  EXPECT_EQ(node.drawn_election_timeout(), first + 1);
}

TEST_F(CoreTest, AWriteCompletesOnlyIfItWasHandedOutAndIsStored) {
  const auto completes = [](Raft& node) {
    return node
        .Step({.type = kStorageAppendResp,
               .to = 1,
               .from = kLocalAppendThread,
               .term = 2,
               .log_term = 2,
               .index = 2})
        .has_value();
  };
  Raft kept = Leader();
  Raft handed_out = Leader();
  handed_out.mutable_log().AcceptUnstable();
  EXPECT_FALSE(completes(handed_out));
  const Entry entry = {.term = 2, .index = 2};
  storage_.Append({&entry, 1});
  EXPECT_FALSE(completes(kept));
  EXPECT_TRUE(completes(handed_out));
}

// Neither node is a member, so no other state depends on the id.
TEST_F(CoreTest, TheFingerprintCoversTheId) {
  EXPECT_EQ(FingerprintOf(Follower(4)), FingerprintOf(Follower(4)));
  EXPECT_NE(FingerprintOf(Follower(4)), FingerprintOf(Follower(5)));
}

TEST_F(CoreTest, TheFingerprintCoversUnconfirmedReads) {
  const auto with_read = [this](std::string_view context) {
    Raft node = Leader();
    Message read = {.type = kReadIndex};
    read.entries.push_back({.data = Payload(context)});
    EXPECT_TRUE(node.Step(std::move(read)));
    node.messages().clear();
    return FingerprintOf(node);
  };
  EXPECT_EQ(with_read("a"), with_read("a"));
  EXPECT_NE(with_read("a"), with_read("b"));
}

TEST_F(CoreTest, TheFingerprintCoversTheContextsOfConfirmedReads) {
  const auto with_read = [this](std::string_view context) {
    Raft node = Follower(1);
    node.read_states().push_back({.index = 1, .context = Payload(context)});
    return FingerprintOf(node);
  };
  EXPECT_EQ(with_read("a"), with_read("a"));
  EXPECT_NE(with_read("a"), with_read("b"));
}

TEST_F(CoreTest, TheFingerprintCoversTheDrawnTimeout) {
  Raft node = Follower(1);
  node.SetElectionTimeout(node.drawn_election_timeout() + 1);
  EXPECT_NE(FingerprintOf(node), FingerprintOf(Follower(1)));
}

TEST_F(CoreTest, TheFingerprintCoversTheUncommittedSize) {
  const auto after_applying = [this](uint64_t payload_bytes) {
    Raft node = Leader();
    Entry entry = {.data = Payload("ab")};
    EXPECT_TRUE(node.Propose({&entry, 1}));
    node.StorageApplied(1, 0, payload_bytes);
    return FingerprintOf(node);
  };
  EXPECT_NE(after_applying(0), after_applying(1));
}

TEST_F(CoreTest, TheFingerprintCoversBothTimers) {
  heartbeat_tick_ = 2;
  Raft election_timer_only = Leader();
  election_timer_only.TickQuiesced();
  EXPECT_NE(FingerprintOf(election_timer_only), FingerprintOf(Leader()));
  Raft both = Leader();
  both.Tick();
  EXPECT_NE(FingerprintOf(both), FingerprintOf(election_timer_only));
}

TEST_F(CoreTest, ASnapshotWriteCompletesOnlyIfItWasReceivedAndIsStored) {
  const SnapshotPtr snapshot = SnapshotOf(5, 1, {1, 2, 3});
  const auto step = [&](Raft& node, MessageType type, NodeId from) {
    Message message = {.type = type, .to = 1, .from = from, .term = 1};
    message.snapshot = snapshot;
    return node.Step(std::move(message)).has_value();
  };
  Raft unaware = Follower(1);
  Raft receiver = Follower(1);
  ASSERT_TRUE(step(receiver, kSnap, 2));
  receiver.mutable_log().AcceptUnstable();
  EXPECT_FALSE(step(receiver, kStorageAppendResp, kLocalAppendThread));
  ASSERT_TRUE(storage_.ApplySnapshot(snapshot));
  EXPECT_FALSE(step(unaware, kStorageAppendResp, kLocalAppendThread));
  EXPECT_TRUE(step(receiver, kStorageAppendResp, kLocalAppendThread));
}

TEST_F(CoreTest, AnEntryIsAppliedOnlyIfItWasHandedOut) {
  Raft node = Leader();
  Message applied = {
      .type = kStorageApplyResp, .to = 1, .from = kLocalApplyThread};
  applied.entries.push_back({.term = 2, .index = 2});
  EXPECT_FALSE(node.Step(std::move(applied)));
  EXPECT_EQ(node.log().applied(), 1);
}

TEST_F(CoreTest, ASentSnapshotIsLogged) {
  LoggedText lines;
  logger_ = &lines;
  Raft node = Leader();
  ConfChangeV2 change;
  change.changes.push_back({ConfChangeType::kAddNode, 4});
  ASSERT_TRUE(node.ApplyConfChange(change));
  Message rejection = {
      .type = kAppResp, .to = 1, .from = 4, .term = 2, .index = 1};
  rejection.reject = true;
  ASSERT_TRUE(node.Step(std::move(rejection)));
  EXPECT_TRUE(lines.text.contains("sent snapshot[index: 1, term: 1] to 4"))
      << lines.text;
}

TEST_F(CoreTest, AJointConfigurationIsLoggedWhenItIsLeft) {
  LoggedText lines;
  logger_ = &lines;
  Raft node = Leader();
  ConfChangeV2 change;
  change.transition = ConfChangeTransition::kJointImplicit;
  change.changes.push_back({ConfChangeType::kAddNode, 4});
  ASSERT_TRUE(node.ApplyConfChange(change));
  node.StorageApplied(1, 0, 0);
  EXPECT_TRUE(
      lines.text.contains("out of joint configuration voters=(1 2 3 4)"))
      << lines.text;
}

}  // namespace
}  // namespace raft
