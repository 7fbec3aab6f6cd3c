#include "harness/run/sights.h"

#include <gtest/gtest.h>

#include <set>
#include <string>
#include <vector>

#include "harness/run/run.h"

namespace harness {
namespace {

std::set<std::string> NamesOf(const std::vector<Feature>& features) {
  std::set<std::string> names;
  for (const Feature feature : features) names.insert(NameOf(feature));
  return names;
}

TEST(Sights, EachTwoMilestonesOfARunArePaired) {
  invariants::Milestones milestones;
  milestones.Add(invariants::Milestone::kCrashed, 7);
  milestones.Add(invariants::Milestone::kLeaderElected);
  milestones.Add(invariants::Milestone::kReadAnswered);
  std::vector<Feature> features;
  AddPairs(milestones, features);
  EXPECT_EQ(NamesOf(features),
            std::set<std::string>({"milestones|leader elected|node crashed",
                                   "milestones|leader elected|read answered",
                                   "milestones|node crashed|read answered"}));
}

TEST(Sights, SettingsWithManyValuesHaveThree) {
  std::set<std::string> names;
  for (const uint64_t mask : {0, 1, 7}) {
    harness::Setup setup;
    setup.drive = 2;
    setup.pre_vote = mask;
    std::vector<Feature> features;
    AddPairs(setup, features);
    names.merge(NamesOf(features));
  }
  EXPECT_TRUE(names.contains("settings|drive=2|pre_vote=usual"));
  EXPECT_TRUE(names.contains("settings|drive=2|pre_vote=some"));
  EXPECT_TRUE(names.contains("settings|drive=2|pre_vote=all"));
  EXPECT_FALSE(names.contains("settings|drive=1|pre_vote=all"));
}

TEST(Sights, AllSettingsAreNamedWhetherARunHasThemOrNot) {
  const std::vector<std::string> settings = Settings();
  const std::set<std::string> names(settings.begin(), settings.end());
  EXPECT_EQ(names.size(), settings.size());
  for (const char* name : {"drive=0", "drive=4", "pre_vote=usual",
                           "pre_vote=some", "pre_vote=all", "nodes=9"}) {
    EXPECT_TRUE(names.contains(name)) << name;
  }
  EXPECT_TRUE(names.contains("drive=5"));
  EXPECT_FALSE(names.contains("drive=7"));

  std::vector<Feature> features;
  AddPairs(harness::Setup(), features);
  for (const std::string& pair : NamesOf(features)) {
    const size_t middle = pair.rfind('|');
    const size_t begin = pair.find('|') + 1;
    EXPECT_TRUE(names.contains(pair.substr(begin, middle - begin))) << pair;
    EXPECT_TRUE(names.contains(pair.substr(middle + 1))) << pair;
  }
}

TEST(Sights, ARunHasMetMessagesInRoles) {
  Runner runner;
  RunSpec run;
  run.steps = 400;
  run.pinned = {"nodes=3", "learners=0"};
  run.looks = true;
  const std::set<std::string> names = NamesOf(runner.Run(run)->features);
  EXPECT_TRUE(names.contains("meeting|MsgVoteResp|StateCandidate|voter"));
  EXPECT_TRUE(names.contains("meeting|MsgAppResp|StateLeader|voter"));
  EXPECT_FALSE(names.contains("meeting|MsgAppResp|StateLeader|learner"));
  EXPECT_TRUE(names.contains(""));  // Shapes have none.
}

}  // namespace
}  // namespace harness
