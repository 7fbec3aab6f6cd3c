#include "harness/explore/model.h"

#include <gtest/gtest.h>

#include <set>
#include <string>

namespace harness {
namespace {

std::string ErrorOf(std::string_view text) {
  const auto model = ParseModel(text, "file.model");
  return model ? "" : model.error().detail;
}

TEST(Model, IsReadFromLinesWithRemarks) {
  const auto model = ParseModel(
      "# Two of five.\n\n nodes = 5 # voters\nproposals=2\nstates=12\n", "m");
  ASSERT_TRUE(model.has_value()) << model.error().Text();
  EXPECT_EQ(model->setup.nodes, 5u);
  EXPECT_EQ(model->setup.jitter, 0u);
  EXPECT_EQ(model->Limit(Budget::kProposals), 2u);
  EXPECT_EQ(model->states, 12u);
}

TEST(Model, KeepsTheSemanticsVersionOfItsCount) {
  EXPECT_EQ(ParseModel("states=12\n", "m")->semantics, std::nullopt);
  EXPECT_EQ(ToText(*ParseModel("semantics=7\nstates=12\n", "m")),
            "states=12\nsemantics=7\n");
  EXPECT_EQ(ErrorOf("semantics=new"),
            "file.model:1: semantics must be a number, not 'new'");
}

TEST(Model, ErrorsNameFileLineAndReason) {
  EXPECT_EQ(ErrorOf("nodes=3\n\nfoo=1\n"),
            "file.model:3: unknown setting 'foo'");
  EXPECT_EQ(ErrorOf("crashes=256\n"),
            "file.model:1: crashes must be a number from 0 to 255, not '256'");
  EXPECT_EQ(ErrorOf("crashes=-1\n"),
            "file.model:1: crashes must be a number from 0 to 255, not '-1'");
  EXPECT_EQ(ErrorOf("terms\n"), "file.model:1: 'terms' is not name=value");
  EXPECT_EQ(ErrorOf("states=many"),
            "file.model:1: states must be a number, not 'many'");
  EXPECT_EQ(ErrorOf("nodes=x\n").substr(0, 14), "file.model:1: ");
  EXPECT_EQ(ErrorOf("nodes=9\n"),
            "file.model:1: the model has 9 nodes; the limit is 8");
  EXPECT_EQ(ErrorOf("change_voters=8\n"),
            "file.model:1: change_voters or change_learners names a node that "
            "does not exist");
}

TEST(Model, ReadsNamedValuesAndStoresNumbers) {
  const auto model = ParseModel(
      "spares=1\ndrive = "
      "async\npre_vote=all\nchange_voters=2,3,4\nchange_learners=node1\nchange_"
      "how=explicit\npartial_order=off\n",
      "m");
  ASSERT_TRUE(model.has_value()) << model.error().Text();
  EXPECT_EQ(ToText(*model),
            "spares=1\ndrive=2\npre_vote=511\nchange_voters=14\n"
            "change_learners=1\nchange_how=2\npartial_order=0\n");
  EXPECT_EQ(DescribeWithNames(*model),
            "spares=1 drive=async pre_vote=all change_voters=2,3,4 "
            "change_learners=node1 change_how=explicit partial_order=off");
  EXPECT_EQ(ErrorOf("change_how=joint"),
            "file.model:1: change_how must be auto, implicit or explicit (0 to "
            "2), not 'joint'");
  EXPECT_EQ(ErrorOf("change_voters=all"),
            "file.model:1: change_voters must be none, a list of nodes (1,3), "
            "one node (node1 to node8) or a bit mask (0 to 255), not 'all'");
}

TEST(Model, TakesAFaultByItsName) {
  const auto option = [](const std::string& fault) {
    return ParseModel("drive=node\nfailure_option=" + fault, "m")
        .value()
        .failure_option;
  };
  EXPECT_EQ(option("cut_file"), 135U);
  EXPECT_EQ(option("cut_file file=7"), 247U);
  EXPECT_EQ(option("135"), 135U);
  EXPECT_TRUE(ErrorOf("failure_option=cut_file").contains("set `drive` first"));
  for (const std::string fault : {"cut_file node=2", "tick"}) {
    EXPECT_TRUE(ErrorOf("drive=node\nfailure_option=" + fault)
                    .contains("cannot inject"));
  }
}

TEST(Model, AFileThatIsNotThereIsNamed) {
  const auto model = ReadModel("/nowhere/x.model");
  ASSERT_FALSE(model.has_value());
  EXPECT_NE(model.error().detail.find("/nowhere/x.model: "), std::string::npos);
}

TEST(Model, EveryBoundIsSetByItsNameAndWrittenDown) {
  std::set<std::string_view> names;
  for (const Bound& bound : Bounds()) {
    EXPECT_TRUE(names.insert(bound.name).second) << bound.name;
    Model model = DefaultModel();
    const uint64_t value =
        bound.of(model) == bound.most ? bound.least : bound.most;
    const auto set =
        Set(model, std::string(bound.name) + "=" + std::to_string(value));
    ASSERT_TRUE(set.has_value()) << set.error().Text();
    EXPECT_EQ(bound.of(model), value);
    Model again = DefaultModel();
    const std::string text = ToText(model);
    ASSERT_TRUE(Set(again, text.substr(0, text.find('\n'))).has_value());
    EXPECT_EQ(again, model);
  }
  EXPECT_EQ(names.size(), Bounds().size());
}

}  // namespace
}  // namespace harness
