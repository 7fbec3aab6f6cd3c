#include "harness/backends/causes/table.h"

#include <gtest/gtest.h>

namespace harness::causes {
namespace {

class Table : public testing::Test {
 protected:
  // Node 1 has the cost, and node 2 leads 3 voters.
  Evidence From(Facts::Time since) const {
    return {facts_, 1, since, 2, 1, {1, 2, 3}};
  }

  Facts facts_{3};
};

TEST_F(Table, JustifiesNoCostWithoutAFact) {
  for (auto cost = static_cast<int>(Cost::kFailedCapture);
       cost <= static_cast<int>(Cost::kPartialSnapshotFile); ++cost) {
    EXPECT_FALSE(HasCause(static_cast<Cost>(cost), From(1)))
        << RuleOf(static_cast<Cost>(cost)).key;
  }
}

TEST_F(Table, IgnoresAFactFromBeforeTheCost) {
  const Facts::Time before = facts_.Advance();
  facts_.Note(1, Fact::kKnowsNoLeader);
  EXPECT_TRUE(HasCause(Cost::kNoLeader, From(before)));
  EXPECT_FALSE(HasCause(Cost::kNoLeader, From(facts_.Advance())));
}

TEST_F(Table, TakesACauseAtAPeerOnlyWithItsRefusal) {
  facts_.Note(2, Fact::kIsTransferring);
  facts_.Note(1, 2, PeerFact::kRefusedForSpace);
  EXPECT_FALSE(HasCause(Cost::kBusy, From(1)));
  facts_.Note(1, 2, PeerFact::kRefusedAsBusy);
  EXPECT_TRUE(HasCause(Cost::kBusy, From(1)));
}

TEST_F(Table, AFaultOfAnotherFollowerJustifiesNothing) {
  facts_.Note(3, 2, PeerFact::kLinkHasFault);
  for (const Cost cost : {Cost::kCampaign, Cost::kNewTerm, Cost::kSlowCall})
    EXPECT_FALSE(HasCause(cost, From(1))) << RuleOf(cost).key;
}

TEST_F(Table, ADisturbedMemberRaisesTheTermOnlyWithoutPreVote) {
  facts_.Note(1, 2, PeerFact::kLinkHasFault);
  EXPECT_TRUE(HasCause(Cost::kCampaign, From(1)));
  EXPECT_FALSE(HasCause(Cost::kNewTerm, From(1)));
  facts_.Note(1, Fact::kLacksPreVote);
  EXPECT_TRUE(HasCause(Cost::kNewTerm, From(1)));
}

TEST_F(Table, ABusyLinkJustifiesAWaitButNoElection) {
  facts_.Note(1, 2, PeerFact::kLinkIsBusy);
  facts_.Note(1, Fact::kLacksPreVote);
  EXPECT_TRUE(HasCause(Cost::kSlowCall, From(1)));
  EXPECT_FALSE(HasCause(Cost::kCampaign, From(1)));
}

TEST_F(Table, ARequestJustifiesOneTransfer) {
  facts_.RequestTransfer(1);
  for (const bool is_justified : {true, false}) {
    const Facts::Time now = facts_.Advance();
    facts_.BeginTransfer(1);
    EXPECT_EQ(HasCause(Cost::kTransfer, From(now)), is_justified);
  }
}

TEST_F(Table, OnlyAFollowerRedirects) {
  facts_.Note(1, Fact::kLeads);
  EXPECT_FALSE(HasCause(Cost::kRedirect, From(1)));
  facts_.Note(1, Fact::kDoesNotLead);
  EXPECT_TRUE(HasCause(Cost::kRedirect, From(1)));
}

}  // namespace
}  // namespace harness::causes
