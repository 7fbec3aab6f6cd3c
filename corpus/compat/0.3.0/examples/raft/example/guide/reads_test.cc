// Reads that see all that was applied anywhere before them, and those that
// nobody answers.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "raft/example/guide/cluster.h"
#include "raft/example/guide/member.h"
#include "raft/types.h"

namespace guide {
namespace {

using Contexts = std::vector<std::string>;

TEST(Reads, AnyMemberMayAnswer) {
  Cluster cluster(3);
  const raft::NodeId leader = cluster.AwaitLeader();
  Member& reader = cluster[leader % 3 + 1];
  cluster[leader].node().Propose(raft::Payload("x")).value();
  cluster.Settle();
  reader.node().ReadIndex(raft::Payload("read 1"));
  cluster.Settle();
  // Effects::Read came after Effects::Apply of all that the read has to see.
  EXPECT_EQ(reader.answered(), Contexts{"read 1"});
  EXPECT_EQ(reader.commands(), std::vector<std::string>{"x"});
}

TEST(Reads, WhatIsNotAnsweredIsAskedAgain) {
  Cluster cluster(3);
  const raft::NodeId leader = cluster.AwaitLeader();
  Member& reader = cluster[leader % 3 + 1];
  cluster.CutOff(leader);
  reader.node().ReadIndex(raft::Payload("read 1"));  // Lost on its way.
  cluster.Settle();
  cluster.Heal(leader);
  cluster.Pass(30);
  EXPECT_EQ(reader.answered(), Contexts{});

  reader.node().ReadIndex(raft::Payload("read 2"));
  cluster.Settle();

  EXPECT_EQ(reader.answered(), Contexts{"read 2"});
}

}  // namespace
}  // namespace guide
