#include "harness/view/waits.h"

#include <gtest/gtest.h>

#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "harness/action/apply.h"
#include "harness/view/sample.h"
#include "harness/world/world.h"

namespace harness {
namespace {

using Sentences = std::vector<std::string>;

Sentences WaitsAfter(std::initializer_list<std::string_view> actions) {
  const Trace trace = TraceOf({"spares=1"}, actions);
  World world(trace.setup);
  for (const Action& action : trace.actions) {
    EXPECT_FALSE(Applier().Apply(world, action).has_value());
  }
  Sentences sentences;
  for (raft::NodeId id = 1; id <= trace.setup.total(); ++id) {
    sentences.push_back(WaitsOfNode(world, id));
  }
  for (const std::string& wait : WaitsOfClients(world))
    sentences.push_back(wait);
  return sentences;
}

TEST(Waits, DuringAnElection) {
  EXPECT_EQ(WaitsAfter({"timeout node=1", "cut node=1 peer=2"}),
            (Sentences{"It waits for votes for term 2 from a majority of nodes "
                       "1, 2 and 3.",
                       "It waits for a leader. It cannot receive from node 1.",
                       "It waits for a leader.", "It waits for a leader."}));
}

TEST(Waits, DuringReplication) {
  const Sentences waits = WaitsAfter(
      {"timeout node=1", "deliver node=1 peer=2 type=MsgVote term=2 index=1",
       "deliver node=2 peer=1 type=MsgVoteResp term=2",
       "deliver node=1 peer=2 type=MsgApp term=2 index=1",
       "deliver node=2 peer=1 type=MsgAppResp term=2 index=2",
       "propose node=1 client=1"});
  ASSERT_EQ(waits.size(), 5);
  EXPECT_EQ(waits[0],
            "It waits for the commit of entry 3, and for node 2 to acknowledge "
            "entry 3, and for node 3 to acknowledge entries 1..3.");
  EXPECT_EQ(waits[1], "It waits for entry 3 from the leader.");
  EXPECT_EQ(waits[2],
            "It waits for contact with leader 1 of term 2, and for entries "
            "2..3 from the leader.");
  EXPECT_EQ(waits[3], "It is not in the configuration of leader 1.");
  EXPECT_EQ(waits[4], "Client 1 waits for the response to its write.");
}

}  // namespace
}  // namespace harness
