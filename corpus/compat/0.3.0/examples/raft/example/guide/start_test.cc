// A new cluster: Bootstrap, Run, Campaign.
#include <gtest/gtest.h>

#include "raft/base/error.h"
#include "raft/example/guide/cluster.h"
#include "raft/example/guide/member.h"
#include "raft/raw_node.h"
#include "raft/storage/memory_storage.h"
#include "raft/transport/loopback.h"

namespace guide {
namespace {

TEST(Start, BootstrapThenRunThenCampaign) {
  raft::Loopback network;
  raft::MemoryStorage disk;
  Member member(raft::Config::Recommended(1), disk, network);
  const raft::Peer founders[] = {{1, {}}};

  member.node().Bootstrap(founders).value();
  member.Run();  // Writes the first entries, and makes the founders members.
  member.node().Campaign().value();  // Or let Tick bring an election.
  member.Run();

  EXPECT_TRUE(member.leads());
}

TEST(Start, WhoCampaignsTooEarlyHearsWhatIsInTheWay) {
  raft::Loopback network;
  raft::MemoryStorage disk;
  Member member(raft::Config::Recommended(1), disk, network);
  EXPECT_EQ(member.node().Campaign().error().Text(),
            "this node is no voter, or has yet to install a snapshot");

  const raft::Peer founders[] = {{1, {}}};
  member.node().Bootstrap(founders).value();
  const raft::Result<void> early = member.node().Campaign();
  EXPECT_EQ(early.error().code, raft::ErrorCode::kNoElection);
  EXPECT_EQ(early.error().Text(),
            "a committed membership change has yet to be applied");
  member.Run();
  EXPECT_FALSE(member.leads());
}

TEST(Start, AllFoundersBootstrapAlikeAndTimeBringsALeader) {
  Cluster cluster(3);
  const raft::NodeId leader = cluster.AwaitLeader();
  cluster[leader].node().Propose(raft::Payload("x")).value();
  cluster.Settle();
  cluster.Pass(1);  // The next heartbeat says that it is committed.
  for (const raft::NodeId id : {1, 2, 3}) {
    EXPECT_EQ(cluster[id].commands(), std::vector<std::string>{"x"}) << id;
  }
}

}  // namespace
}  // namespace guide
