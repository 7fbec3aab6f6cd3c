// What may become of a proposal.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "raft/base/error.h"
#include "raft/example/guide/cluster.h"
#include "raft/example/guide/member.h"
#include "raft/types.h"

namespace guide {
namespace {

using Commands = std::vector<std::string>;

TEST(Proposals, WhatIsRefusedWasNotAppended) {
  Cluster cluster(3);  // Nobody leads yet.
  const raft::Result<void> proposed =
      cluster[1].node().Propose(raft::Payload("x"));
  EXPECT_EQ(proposed.error().code, raft::ErrorCode::kProposalDropped);
}

TEST(Proposals, WhatIsTakenMayStillBeLost) {
  Cluster cluster(3);
  const raft::NodeId old_leader = cluster.AwaitLeader();
  cluster.CutOff(old_leader);

  cluster[old_leader].node().Propose(raft::Payload("lost")).value();  // Taken.
  cluster.Settle();
  const raft::NodeId leader = cluster.AwaitLeader();  // One of the others.
  cluster[leader].node().Propose(raft::Payload("kept")).value();
  cluster.Settle();
  cluster.Heal(old_leader);
  cluster.Pass(30);

  for (const raft::NodeId id : {1, 2, 3}) {
    EXPECT_EQ(cluster[id].commands(), Commands{"kept"}) << id;
  }
}

// Nobody can say whether the first one is on its way: a client that is not
// answered asks again, and its commands need numbers by which the state machine
// knows them (raft/example/kv/sessions.h).
TEST(Proposals, WhoAsksAgainMayBeAppliedTwice) {
  Cluster cluster(3);
  const raft::NodeId leader = cluster.AwaitLeader();
  cluster.CutOff(leader % 3 + 1);
  for (int i = 0; i < 2; ++i) {
    cluster[leader].node().Propose(raft::Payload("x")).value();
  }
  cluster.Settle();
  EXPECT_EQ(cluster[leader].commands(), (Commands{"x", "x"}));
}

}  // namespace
}  // namespace guide
