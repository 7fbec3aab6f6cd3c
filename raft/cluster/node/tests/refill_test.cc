// A member that has only a part of its log after a repair.
#include <gtest/gtest.h>

#include "raft/cluster/node/testing/stepped_cluster.h"

namespace raft {
namespace {

class Refill : public testing::Test {
 protected:
  SteppedCluster cluster_{[](NodeOptions& options, IndexedListMachine&) {
    options.config.pre_vote = options.config.check_quorum = false;
    if (options.config.id == 3) options.config.term_floor = 1000;
  }};
};

TEST_F(Refill, TheLeaderHearsOfTheMembersLaterTerm) {
  const Term term = cluster_.At(1).term;
  cluster_.passes = [](Message& one) {
    return one.type != MessageType::kVoteResp;
  };
  cluster_.Deliver({{.type = MessageType::kVote,
                     .to = 3,
                     .from = 2,
                     .term = term + 1,
                     .log_term = term,
                     .index = 100}});
  ASSERT_EQ(cluster_.At(3).term, term + 1);
  cluster_.Tick(3);
  EXPECT_GT(cluster_.At(1).term, term);
}

TEST_F(Refill, StaleReadsAreRefused) {
  Ticket read;
  cluster_.node(3).ReadLocally("", kElection, read.TakeDone());
  cluster_.Run();
  EXPECT_EQ(read.answer().reason, Reason::kBusy);
}

}  // namespace

}  // namespace raft
