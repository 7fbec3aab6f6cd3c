// The models of corpus/models/small: nothing falls in them, and they have as
// many states as they say.
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <set>
#include <string>
#include <vector>

#include "harness/explore/explore.h"
#include "harness/explore/model.h"

namespace harness {
namespace {

std::vector<std::string> Files() {
  std::vector<std::string> files;
  for (const auto& file :
       std::filesystem::directory_iterator("corpus/models/small")) {
    files.push_back(file.path().string());
  }
  std::sort(files.begin(), files.end());
  return files;
}

// Without any, the test below would say nothing.
TEST(SmallModels, AreThere) { EXPECT_GE(Files().size(), 4u); }

// The test below shows that each model reaches the goals that it lists.
TEST(SmallModels, ListMostGoals) {
  using enum invariants::Milestone;
  std::set<invariants::Milestone> listed;
  for (const std::string& file : Files()) {
    const Model model = ReadModel(file).value();
    EXPECT_FALSE(model.goals.empty()) << file << " has no goals=";
    listed.insert(model.goals.begin(), model.goals.end());
  }
  EXPECT_GE(listed.size(), 50u);
  for (const auto goal : {kReadAnswered, kTransferDone, kLearnerPromoted,
                          kNodeJoined, kRestartedFromSnapshot}) {
    EXPECT_TRUE(listed.contains(goal)) << invariants::Name(goal);
  }
}

class SmallModel : public testing::TestWithParam<std::string> {};

TEST_P(SmallModel, HasTheStatesThatItSays) {
  const auto model = ReadModel(GetParam());
  ASSERT_TRUE(model.has_value()) << model.error().Text();
  ASSERT_TRUE(model->states.has_value()) << GetParam() << " has no states=";
  ASSERT_LE(*model->states, 2'000'000u) << GetParam() << " is not small";
  const auto found = Explore(*model, {});
  ASSERT_TRUE(found.has_value()) << found.error().Text();
  EXPECT_EQ(found->end, Exploration::End::kAll);
  EXPECT_EQ(found->counts.states, *model->states)
      << "if that is on purpose, run ci/refresh";
  for (const invariants::Milestone goal : model->goals) {
    EXPECT_NE(found->milestones.Count(goal), 0u) << invariants::Name(goal);
  }
}

INSTANTIATE_TEST_SUITE_P(
    Files, SmallModel, testing::ValuesIn(Files()), [](const auto& info) {
      return std::filesystem::path(info.param).stem().string();
    });

}  // namespace
}  // namespace harness
