#include "harness/run/discovery.h"

#include <gtest/gtest.h>

#include <vector>

#include "harness/run/campaign.h"

namespace harness {
namespace {

TEST(Discovery, CountsRunsAndKeepsTheLowestSeeds) {
  Discovery discovery;
  discovery.Add(32, std::vector<Feature>{1, 2});
  discovery.Add(16, std::vector<Feature>{2, 3});
  discovery.Add(64, std::vector<Feature>{2});
  discovery.Add(48, std::vector<Feature>{2});
  EXPECT_EQ(discovery.runs(), 4u);
  using Seeds = std::vector<uint64_t>;
  EXPECT_EQ(discovery.seeds().at(1), Seeds({32}));
  EXPECT_EQ(discovery.seeds().at(2), Seeds({16, 32, 48}));
  EXPECT_EQ(discovery.seeds().at(3), Seeds({16}));
}

CampaignResult RunForty(uint64_t jobs) {
  CampaignSpec spec;
  spec.first.steps = 300;
  spec.first.looks = true;
  spec.runs = 40;
  spec.jobs = jobs;
  return *RunCampaign(
      spec, [](const Fallen&) {}, [](const CampaignResult&) {});
}

TEST(Discovery, OneRunInSixteenLooksWhateverTheThreads) {
  const CampaignResult one = RunForty(1);
  EXPECT_EQ(one.discovery.runs(), 2u);  // Of the seeds 1 to 40.
  EXPECT_GT(one.discovery.seeds().size(), 20u);
  const CampaignResult three = RunForty(3);
  EXPECT_EQ(one.discovery.seeds(), three.discovery.seeds());
  EXPECT_EQ(one.milestones, three.milestones);
}

}  // namespace
}  // namespace harness
