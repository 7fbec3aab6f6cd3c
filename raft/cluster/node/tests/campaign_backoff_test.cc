// A member campaigns ahead of a node that it does not know as a voter.
#include <gtest/gtest.h>

#include <cstdint>
#include <vector>

#include "raft/cluster/node/loop/campaign_timer.h"
#include "raft/core/config.h"
#include "raft/raw_node.h"
#include "raft/storage/memory_storage.h"
#include "raft/storage/test_data.h"
#include "raft/types.h"

namespace raft {
namespace {

// Returns the length of node 1's terms as a candidate, in whole election
// timeouts. Each term begins with a message of `type` that is too late.
std::vector<uint64_t> TermLengths(MessageType type, NodeId from) {
  MemoryStorage storage;
  EXPECT_TRUE(storage.ApplySnapshot(SnapshotOf(1, 1, {1, 2, 3})));
  storage.SetHardState({.term = 1, .commit = 1});
  Config config = Config::Recommended(1);
  config.pre_vote = false;
  RawNode node = RawNode::Create(config, storage).value();
  CampaignTimer timer(node);
  std::vector<uint64_t> lengths;
  while (lengths.size() < 8) {
    EXPECT_TRUE(node.Campaign());
    const Term term = node.core().term();
    timer.OnMessage({.type = type,
                     .to = 1,
                     .from = from,
                     .term = term - 1,
                     .log_term = 1,
                     .index = 1});
    uint64_t ticks = 0;
    for (; node.core().term() == term && ticks < 10'000; ++ticks) {
      timer.Tick(1);
      node.Tick();
    }
    lengths.push_back(ticks / config.election_tick);
  }
  return lengths;
}

TEST(CampaignBackoff, DoublesUpToALimitForANodeThatIsNoKnownVoter) {
  using enum MessageType;
  for (const MessageType type : {kVote, kPreVote, kApp, kHeartbeat}) {
    SCOPED_TRACE(static_cast<int>(type));
    EXPECT_EQ(TermLengths(type, 4),
              (std::vector<uint64_t>{1, 2, 4, 8, 16, 32, 64, 64}));
    EXPECT_EQ(TermLengths(type, 2), std::vector<uint64_t>(8, 1));
  }
}

}  // namespace
}  // namespace raft
