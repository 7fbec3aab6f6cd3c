#include "invariants/occasions.h"

#include <gtest/gtest.h>

#include "invariants/testing.h"

namespace invariants {
namespace {

using raft::MessageType;

// Without the one that every step gives.
Occasions Of(Scene scene) { return OccasionsOf(scene.View()) ^ on::kEveryStep; }

TEST(Occasions, AQuietStepGivesNoSpecialOne) { EXPECT_EQ(Of(Quiet(1, 2)), 0u); }

TEST(Occasions, AreWhatDiffersBetweenTheViews) {
  EXPECT_EQ(Of(Crashed(1, 0)), on::kStanding);
  EXPECT_EQ(Of(Restarted(1, 0)), on::kStanding);
  EXPECT_EQ(Of(Elected(1, 2)), on::kStanding | on::kLeading);
  EXPECT_EQ(Of(Commits(1, 2, {1}, 1)), on::kCommit);
}

TEST(Occasions, EveryMessageGivesItsOwn) {
  Scene scene = Quiet(1, 2);
  scene.step.delivered = {.type = MessageType::kHeartbeat, .term = 1};
  scene.sent = {MessageOf(MessageType::kAppResp, 2, 2),
                MessageOf(MessageType::kPreVote, 3, 3)};
  EXPECT_EQ(Of(scene), on::kGotLeadersWord | on::kGotOlderTerm |
                           on::kSentAppendAnswer | on::kSentCampaign);
}

TEST(Occasions, PeersGiveOneWhenTheyMoveOrAreThereTwice) {
  Scene scene = Elected(1, 2);
  scene.step.before = scene.step.after;
  scene.peers = scene.peers_before = {{.id = 1}, {.id = 2}};
  EXPECT_EQ(Of(scene), on::kLeading);
  scene.peers[1].match = 1;
  EXPECT_EQ(Of(scene), on::kLeading | on::kPeers);
  scene.peers[1].id = 1;
  scene.peers_before = scene.peers;
  EXPECT_EQ(Of(scene), on::kLeading | on::kPeers);
}

}  // namespace
}  // namespace invariants
