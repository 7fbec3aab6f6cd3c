#include "raft/cluster/node/snapshot_sender.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <memory>

#include "raft/cluster/node/snapshot_store.h"
#include "raft/cluster/node/worker.h"
#include "raft/core/config.h"
#include "raft/driver.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/raw_node.h"
#include "raft/storage/memory_storage.h"
#include "raft/transport/transport.h"
#include "raft/types.h"

namespace raft {
namespace {

constexpr Index kNewest = 5;

SnapshotPtr HeadAt(Index index) {
  auto snapshot = std::make_shared<Snapshot>();
  snapshot->index = index;
  snapshot->term = 1;
  snapshot->conf_state.voters = {1, 2, 3};
  return snapshot;
}

// Node 1 leads term 2, and has sent its snapshot to node 2.
RawNode SendingLeader(MemoryStorage& storage) {
  using enum MessageType;
  EXPECT_TRUE(storage.ApplySnapshot(HeadAt(kNewest)));
  storage.SetHardState({.term = 1, .commit = kNewest});
  Config config = Config::Recommended(1);
  config.pre_vote = false;
  RawNode node = RawNode::Create(config, storage).value();
  EXPECT_TRUE(node.Campaign());
  for (const NodeId peer : {1, 2}) {
    EXPECT_TRUE(
        node.Step({.type = kVoteResp, .to = 1, .from = peer, .term = 2}));
  }
  EXPECT_TRUE(node.Step({.type = kAppResp,
                         .reject = true,
                         .to = 1,
                         .from = 2,
                         .term = 2,
                         .index = kNewest}));
  return node;
}

// The worker is closed, so each transfer stays at its first disk operation.
class SnapshotSenderTest : public testing::Test, public Transport {
 protected:
  SnapshotSenderTest() { worker_.Close(); }
  void Send(Message&& /*message*/) override { ADD_FAILURE(); }

  bool TransferSurvivesATick(Index index, Term term) {
    sender_.Send({.type = MessageType::kSnap,
                  .to = 2,
                  .from = 1,
                  .term = term,
                  .snapshot = HeadAt(index)},
                 /*chunked=*/true);
    sender_.Tick();
    return sender_.OnSent(2, /*arrived=*/true);
  }

  MemoryStorage storage_;
  Driver driver_{SendingLeader(storage_)};
  Worker worker_;
  SnapshotStore store_{std::make_unique<durable::PosixFileSystem>(),
                       testing::TempDir(), 100, worker_, nullptr};
  const bool stopped_ = false;
  SnapshotSender sender_{{driver_, *this, worker_, &store_, nullptr, stopped_,
                          kNewest, nullptr, nullptr},
                         100};
};

TEST_F(SnapshotSenderTest, DropsATransferThatTheCoreDoesNotAwait) {
  EXPECT_TRUE(TransferSurvivesATick(kNewest, 2));
  EXPECT_FALSE(TransferSurvivesATick(kNewest - 1, 2));
  EXPECT_FALSE(TransferSurvivesATick(kNewest, 1));
}

TEST_F(SnapshotSenderTest, ShowsAnErrorForThreeElectionTimeouts) {
  for (int i = 0; i < 3; ++i) sender_.OnSent(2, /*arrived=*/false);
  const uint64_t timeout = driver_.node().core().config().election_tick;
  for (uint64_t tick = 0; tick < 3 * timeout; ++tick) {
    ASSERT_TRUE(sender_.error().contains("check its address")) << tick;
    sender_.Tick();
  }
  EXPECT_EQ(sender_.error(), "");
}

}  // namespace
}  // namespace raft
