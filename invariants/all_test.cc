#include "invariants/all.h"

#include <gtest/gtest.h>

#include <optional>
#include <set>
#include <stdexcept>
#include <string_view>
#include <vector>

#include "invariants/ghost.h"
#include "invariants/occasions.h"
#include "invariants/subject_invariants.h"
#include "invariants/testing.h"

namespace invariants {
namespace {

TEST(All, NamesEachInvariantOnceAndClaimsSomething) {
  std::set<std::string_view> names;
  for (const Invariant& invariant : All()) {
    EXPECT_TRUE(names.insert(invariant.name).second) << invariant.name;
    EXPECT_FALSE(invariant.claim.empty()) << invariant.name;
    EXPECT_TRUE(invariant.check != nullptr) << invariant.name;
    EXPECT_NE(invariant.occasions, 0u) << invariant.name;
  }
  EXPECT_GE(names.size(), 14u);
}

TEST(All, EveryInvariantHoldsInAQuietStep) {
  for (const Invariant& invariant : All()) {
    EXPECT_TRUE(Holds(invariant.check(Quiet(1, 2).View(), Ghost())));
    EXPECT_TRUE(Holds(invariant.check(Crashed(1, 2).View(), Ghost())));
    EXPECT_TRUE(Holds(invariant.check(Restarted(1, 2).View(), Ghost())));
  }
}

TEST(All, RemembersAStepThatHolds) {
  Ghost ghost;
  EXPECT_TRUE(Holds(CheckAll(Elected(1, 2).View(), ghost)));
  EXPECT_TRUE(
      Falls(CheckAll(Elected(2, 2).View(), ghost), "election_safety", ""));
}

TEST(All, DoesNotRememberAStepInWhichSomethingFell) {
  Ghost ghost;
  Scene scene = Elected(1, 2);
  scene.step.panic = "it is broken";
  EXPECT_TRUE(Falls(CheckAll(scene.View(), ghost), "no_panic", "it is broken"));
  EXPECT_EQ(ghost, Ghost());
}

TEST(All, AnAuditFindsWhatFallsWithoutItsOccasion) {
  Scene scene = Quiet(1, 2);
  scene.step.panic = "it is broken";
  Invariant row = All().front();
  EXPECT_TRUE(Holds(Audit(scene.View(), Ghost(), {&row, 1})));
  row.occasions = on::kCommit;
  EXPECT_TRUE(Falls(Audit(scene.View(), Ghost(), {&row, 1}), kOverlooked,
                    "no_panic is violated in a step that its row"));
}

TEST(Checker, ChecksEveryRowOfATableWithMoreThan64) {
  Scene scene = Quiet(1, 2);
  scene.step.panic = "it is broken";
  Invariant unselected = All().front();
  unselected.occasions = on::kCommit;
  for (const size_t row : {0, 63, 64, 127, 128, 199}) {
    std::vector<Invariant> table(200, unselected);
    Ghost ghost;
    EXPECT_TRUE(Holds(Checker(table).Check(scene.View(), ghost)));
    table[row] = All().front();
    EXPECT_TRUE(Falls(Checker(table).Check(scene.View(), ghost), "no_panic",
                      "it is broken"))
        << row;
  }
}

TEST(All, EachProtocolInvariantNamesItsRule) {
  for (const auto table : {All(), SubjectInvariants()}) {
    for (const Invariant& invariant : table) {
      EXPECT_TRUE(invariant.level != Level::kProtocol ||
                  invariant.claim.contains("(Raft paper") ||
                  invariant.claim.contains("(Raft thesis"))
          << invariant.name;
    }
  }
}

// The log of a node that cannot be asked.
class BrokenLog : public LogView {
 public:
  std::optional<raft::Term> TermAt(raft::Index) const override {
    throw std::logic_error("its log has a gap");
  }
};

TEST(All, WhatANodeThrowsWhenItIsAskedFallsAndNamesWhoAsked) {
  Ghost ghost;
  Scene scene = WithLog(1, 2, {1, 2});
  Step step = scene.View();
  const BrokenLog broken;
  step.log = &broken;
  step.after.commit = 1;
  EXPECT_TRUE(Falls(CheckAll(step, ghost), "no_panic",
                    "node 1: its log has a gap (exception in "));
  EXPECT_EQ(ghost, Ghost());
}

}  // namespace
}  // namespace invariants
