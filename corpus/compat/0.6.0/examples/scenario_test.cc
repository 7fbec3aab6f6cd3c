// Uses every step of the scenarios of release 0.6.0.
#include <gtest/gtest.h>

#include <string>

#include "harness/scenario/test_cluster.h"

namespace {

class Release060 : public testing::TestWithParam<const char*> {};

bool FirstLeads(const harness::ClusterStatus& all) {
  return all[0].up && all[0].role == raft::Role::kLeader;
}

TEST_P(Release060, AWriteSurvivesFaults) {
  harness::TestCluster cluster({.nodes = 3, .set = {GetParam()}});
  cluster.Timeout(1);
  cluster.RunUntil("node 1 leads", FirstLeads);
  cluster.Isolate(3);
  const std::string value = cluster.Write(1, "x");
  cluster.Compact(1);
  EXPECT_GT(cluster.Status(1).first_index, cluster.Status(3).last_index);
  cluster.Heal();
  cluster.Tick(4);
  cluster.TransferTo(2);
  EXPECT_EQ(cluster.Leader(), 2U);
  cluster.Crash(1);
  cluster.Restart(1);
  cluster.Cut(1, 2);
  cluster.Partition({2, 3});
  cluster.TickNode(2, 1);
  EXPECT_EQ(cluster.Read(2, "x"), value);
  cluster.ExpectRecovery({.down = {1}, .isolated = {}, .hung_disk = {}});
  cluster.CheckHistory();
}

TEST_P(Release060, AWriteWaitsForHeldMessagesAndWork) {
  harness::TestCluster cluster({.nodes = 2, .set = {GetParam()}});
  cluster.Elect(1);
  const harness::HoldId fsync = cluster.Hold(2, harness::NodeWork::kFsync);
  const harness::HoldId append =
      cluster.Hold({.from = 1, .to = 2, .type = raft::MessageType::kApp});
  const harness::RequestId write = cluster.StartWrite(1, "x");
  cluster.RunUntil(append);
  cluster.Duplicate(append);
  cluster.Drop(append);
  cluster.RunUntil(append);
  cluster.Deliver(append);
  cluster.Release(append);
  EXPECT_FALSE(cluster.IsAnswered(write));
  cluster.Release(fsync);
  const std::string value = cluster.Await(write);
  EXPECT_EQ(cluster.Await(cluster.StartRead(1, "x")), value);
}

TEST_P(Release060, MembersChange) {
  harness::TestCluster cluster(
      {.nodes = 3, .learners = 0, .spares = 1, .set = {GetParam()}});
  cluster.Elect(1);
  cluster.AddLearner(4);
  cluster.AddVoter(4);
  cluster.Remove(3);
  cluster.EnterJoint({1, 2});
  cluster.LeaveJoint();
  EXPECT_EQ(cluster.Status(1).membership.voters.size(), 2U);
  cluster.StartReconfigure({1});
}

TEST_P(Release060, SearchesContinueAScenario) {
  harness::TestCluster cluster({.set = {GetParam()}});
  cluster.Elect(1);
  cluster.Always("applies only committed entries",
                 [](const harness::ClusterStatus& all) {
                   return all[0].applied <= all[0].commit;
                 });
  cluster.Sometimes("node 1 leads", FirstLeads);
  const harness::SimulationResult fuzzed =
      cluster.Fuzz({.seed = 1, .runs = 3, .steps = 100, .vary = ""});
  EXPECT_TRUE(fuzzed);
  EXPECT_GT(fuzzed.sometimes.at("node 1 leads"), 0U);
  EXPECT_TRUE(cluster.Explore({.beats = 1, .deviations = 1, .states_max = 0}));
}

TEST_P(Release060, AFailedStepThrows) {
  harness::ScriptedCluster cluster({.set = {GetParam()}}, "throws");
  EXPECT_TRUE(cluster.Try("crash node=1"));
  EXPECT_THROW(cluster.Elect(1), harness::ScenarioFailure);
}

INSTANTIATE_TEST_SUITE_P(Backends, Release060,
                         testing::Values("drive=async", "drive=node"));

}  // namespace
