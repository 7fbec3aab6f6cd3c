// What the world does wrong, what a disk does, and what the program does.
#include <gtest/gtest.h>

#include <span>
#include <utility>
#include <vector>

#include "raft/base/check.h"
#include "raft/base/error.h"
#include "raft/example/guide/cluster.h"
#include "raft/example/guide/member.h"
#include "raft/transport/loopback.h"
#include "raft/types.h"

namespace guide {
namespace {

TEST(Errors, WhatNoCorrectPeerSendsIsAResult) {
  Cluster cluster(3);
  raft::Message without_term;
  without_term.type = raft::MessageType::kVoteResp;
  without_term.from = 2;
  without_term.to = 1;
  const auto stepped = cluster[1].node().Step(std::move(without_term));
  ASSERT_FALSE(stepped);
  EXPECT_EQ(stepped.error().code, raft::ErrorCode::kImpossible);
}

struct MemberWithAFullDisk : Member {
  using Member::Member;
  raft::Result<void> Write(const raft::SnapshotPtr&,
                           std::span<const raft::Entry>, const raft::HardState*,
                           bool) override {
    return raft::Fail(raft::ErrorCode::kIo, "no space is left");
  }
};

TEST(Errors, AWriteThatFailsHaltsTheDriver) {
  raft::MemoryStorage disk;
  raft::Loopback network;
  MemberWithAFullDisk member(raft::Config::Recommended(1), disk, network);
  member.node().Bootstrap(std::vector<raft::Peer>{{1, {}}}).value();
  member.Run();
  EXPECT_TRUE(member.driver().halted());
  EXPECT_EQ(member.driver().applied(), 0u);
}

TEST(Errors, ABrokenContractIsAPanic) {
  Cluster cluster(1);
  Member& member = cluster[1];
  ASSERT_FALSE(member.driver().CanSync());
  EXPECT_THROW(member.driver().Synced(member), raft::Panic);
}

}  // namespace
}  // namespace guide
