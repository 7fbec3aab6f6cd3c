#include "harness/run/campaign_report.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <string>

namespace harness {
namespace {

using invariants::Milestone;

struct Campaign {
  Campaign() {
    spec.first.seed = 7;
    result.runs = 3;
    result.actions = 6000;
    result.seconds = 2;
    result.record.coverage.Add({.applied = 6000});
    result.record.stopped.clear();
    result.by_strategy["swarm"] = {.runs = 2, .actions = 4000, .seconds = 1};
    result.by_strategy["pct"] = {.runs = 1, .actions = 2000, .seconds = 1};
    result.milestones.Add(Milestone::kLeaderElected, 5);
  }
  CampaignReport Report() const {
    return {.spec = spec,
            .result = result,
            .shortened = shortened,
            .folder = "out",
            .options = "--runs 3",
            .commit = "abc",
            .counters = counters};
  }
  CampaignSpec spec;
  CampaignResult result;
  std::vector<Shortened> shortened;
  bool counters = false;
};

bool Says(const std::string& text, const std::string& line) {
  return text.find(line) != std::string::npos;
}

TEST(CampaignReport, SaysWhatWasRunAndHow) {
  const std::string text = TextOf(Campaign().Report());
  EXPECT_TRUE(Says(text, " of abc: run --runs 3\n")) << text;
  EXPECT_TRUE(Says(text, "An action is one simulated event")) << text;
  EXPECT_TRUE(Says(
      text, "6000 actions in 2.0 s, 3000 per second; 3 runs, seeds 7 to 9\n"))
      << text;
  EXPECT_TRUE(Says(text, "swarm")) << text;
  EXPECT_TRUE(Says(text, "4000/s\n")) << text;
  EXPECT_TRUE(text.ends_with("\nno violation\n")) << text;
}

TEST(CampaignReport, CountsOnlyWhenAskedAndOnlyWhatWasSeen) {
  Campaign campaign;
  EXPECT_FALSE(Says(TextOf(campaign.Report()), "leader elected"));
  campaign.counters = true;
  const std::string text = TextOf(campaign.Report());
  EXPECT_TRUE(Says(text, "leader elected")) << text;
  EXPECT_FALSE(Says(text, "leader removed")) << text;
}

TEST(CampaignReport, EndsWithWhatFellOrWasNeverReached) {
  Campaign campaign;
  campaign.result.missing.push_back(Milestone::kJointLeft);
  EXPECT_TRUE(Says(TextOf(campaign.Report()),
                   "eligible runs: joint membership left\n"));
  campaign.result.violations = 2;
  campaign.result.fallen.push_back({.seed = 8,
                                    .signature = "progress: node #",
                                    .times = 2,
                                    .violation = {"progress", "node 7 waits"},
                                    .trace = {}});
  campaign.shortened.push_back(
      {.actions = 4,
       .kept = {.trace = "a.min", .story = "a.story", .story_text = ""}});
  const std::string text = TextOf(campaign.Report());
  EXPECT_TRUE(
      text.ends_with("2 violations\n"
                     "  progress in 2 runs\n"
                     "    seed 8: node 7 waits\n"
                     "    signature: progress: node #\n"
                     "    minimized from 0 to 4 actions: a.min\n"
                     "    explanation: a.story\n"))
      << text;
}

TEST(CampaignReport, ReportsRunsOutsideTheFaultModelWithoutAViolation) {
  Campaign campaign;
  campaign.result.runs_outside_fault_model = 2;
  campaign.result.outside_fault_model = {"A reason."};
  const std::string text = TextOf(campaign.Report());
  EXPECT_TRUE(text.ends_with(
      "no violation\n\n2 of 3 runs were outside the fault model. A reason.\n"))
      << text;
  const auto json = JsonOf(campaign.Report());
  EXPECT_EQ(json["runs_outside_fault_model"], 2);
  EXPECT_EQ(json["outside_fault_model"][0], "A reason.");
}

TEST(CampaignReport, SaysTheSameToPrograms) {
  Campaign campaign;
  const auto json = JsonOf(campaign.Report());
  EXPECT_EQ(json["commit"], "abc");
  EXPECT_EQ(json["options"], "--runs 3");
  EXPECT_EQ(json["first_seed"], 7);
  EXPECT_EQ(json["last_seed"], 9);
  EXPECT_EQ(json["strategies"]["swarm"]["actions"], 4000);
  EXPECT_EQ(json["milestones"]["leader elected"], 5);
  EXPECT_EQ(json["violations"].size(), 0u);
  EXPECT_FALSE(json.contains("discovery"));
}

TEST(CampaignReport, SaysWhereTracesAreAndWhatRunsHaveSeen) {
  Campaign campaign;
  campaign.spec.first.looks = true;
  campaign.result.discovery.Add(16, std::vector<Feature>{0x2a});
  campaign.result.fallen.push_back({.seed = 8,
                                    .signature = "",
                                    .violation = {"progress", "x"},
                                    .trace = {}});
  const auto json = JsonOf(campaign.Report());
  EXPECT_EQ(json["violations"][0]["trace"], "out/progress-8.textproto");
  EXPECT_EQ(json["violations"][0]["replays"], false);
  EXPECT_EQ(json["discovery"]["runs"], 1);
  EXPECT_EQ(json["discovery"]["seeds"]["2a"][0], 16);
  EXPECT_EQ(json["could_reach"]["leader elected"]["actions"], 0);
}

}  // namespace
}  // namespace harness
