#include <gtest/gtest.h>

#include "invariants/checks.h"
#include "invariants/ghost.h"
#include "invariants/testing.h"

namespace invariants {
namespace {

TEST(CampaignsByItsMembership, HoldsWhenAllChangesAreApplied) {
  EXPECT_TRUE(Holds(CampaignsByItsMembership(Elected(1, 2).View(), Ghost())));
}

TEST(CampaignsByItsMembership, FallsWhenOneIsNot) {
  Scene scene = Elected(1, 2);
  scene.step.committed_changes = 1;
  EXPECT_TRUE(Falls(
      CampaignsByItsMembership(scene.View(), Ghost()),
      "campaigns_by_its_membership",
      "node 1 started an election in term 2 with commit index 0 and applied "
      "index 0; committed membership changes not yet applied: 1"));
}

TEST(CampaignsByItsMembership, FallsWhenASecondShowsThatTheFirstIsCommitted) {
  Scene scene = Elected(1, 2);
  scene.step.later_changes = 1;
  EXPECT_TRUE(Holds(CampaignsByItsMembership(scene.View(), Ghost())));
  scene.step.later_changes = 2;
  EXPECT_TRUE(Falls(CampaignsByItsMembership(scene.View(), Ghost()),
                    "campaigns_by_its_membership",
                    "node 1 started an election in term 2 with applied index 0 "
                    "and 2 later membership changes in its log, of which all "
                    "but the last must be committed"));
}

}  // namespace
}  // namespace invariants
