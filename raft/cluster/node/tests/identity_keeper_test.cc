// What a member learns from its peers and its membership.
#include "raft/cluster/node/identity_keeper.h"

#include <gtest/gtest.h>

#include <cstdint>

#include "raft/transport/peer_identity.h"
#include "raft/types.h"

namespace raft {
namespace {

constexpr PeerIdentity kPeer = {
    .from = 1, .to = 2, .version = kPeerVersion, .cluster = 7, .history = 9};

uint64_t HistoryAfter(MessageType type, const ConfState& members) {
  IdentityKeeper keeper(2, {.cluster = kPeer.cluster, .directory = 5}, 1);
  keeper.SetMembers(members, 1);
  EXPECT_TRUE(keeper.Admit(kPeer, {.type = type, .to = 2, .from = 1}));
  return keeper.Status().registry.history;
}

TEST(IdentityKeeper, WithoutMembersTakesTheHistoryOnlyFromALeader) {
  EXPECT_EQ(HistoryAfter(MessageType::kVote, {}), 0);
  EXPECT_EQ(HistoryAfter(MessageType::kHeartbeat, {}), 9);
  EXPECT_EQ(HistoryAfter(MessageType::kVote, {.voters = {1, 2}}), 9);
}

TEST(IdentityKeeper, ALeadersMessageEndsAJoin) {
  IdentityKeeper keeper(2, {.joining = true}, 1);
  ASSERT_TRUE(keeper.Admit(
      kPeer, {.type = MessageType::kHeartbeat, .to = 2, .from = 1}));
  EXPECT_FALSE(keeper.IdentityFor(1).joining);
  EXPECT_EQ(keeper.IdentityFor(1).cluster, kPeer.cluster);
}

TEST(IdentityKeeper, AMembershipEndsAJoinOnlyForAVoter) {
  IdentityKeeper keeper(2, {.joining = true}, 1);
  keeper.SetMembers({.voters = {1}, .learners = {2}}, 1);
  EXPECT_TRUE(keeper.IdentityFor(1).joining);
  keeper.SetMembers({.voters = {1, 2}}, 2);
  EXPECT_FALSE(keeper.IdentityFor(1).joining);
}

// The leader may remember the member's progress from another directory.
TEST(IdentityKeeper, PublishesOnlyADirectoryThatHasStoredAnEntry) {
  IdentityKeeper keeper(2, {.cluster = kPeer.cluster, .directory = 5}, 1);
  ASSERT_TRUE(keeper.Enable(kPeer.cluster, /*is_explicit=*/false));
  keeper.SetMembers({.voters = {1, 3}}, 1);
  const auto publishes = [&](uint64_t directory, bool rejects) {
    PeerIdentity peer = kPeer;
    peer.directory = directory;
    Message response = {.type = MessageType::kAppResp, .to = 2, .from = 1};
    response.index = 4;
    response.reject = rejects;
    EXPECT_TRUE(keeper.Check(peer) && keeper.Admit(peer, response));
    return keeper.Proposal(9).has_value();
  };
  EXPECT_FALSE(publishes(11, /*rejects=*/true));
  EXPECT_TRUE(publishes(11, /*rejects=*/false));
  EXPECT_FALSE(publishes(13, /*rejects=*/true));
}

TEST(IdentityKeeper, ReportsAtMostEightRefusals) {
  IdentityKeeper keeper(2, {.cluster = kPeer.cluster + 1}, 1);
  PeerIdentity peer = kPeer;
  for (peer.from = 11; peer.from <= 19; ++peer.from) {
    EXPECT_FALSE(keeper.Check(peer));
  }
  EXPECT_TRUE(keeper.Refusals().contains("peer 18 "));
  EXPECT_FALSE(keeper.Refusals().contains("peer 19 "));
}

}  // namespace
}  // namespace raft
