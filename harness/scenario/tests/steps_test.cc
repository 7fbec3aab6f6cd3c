#include <fmt/format.h>
#include <gtest/gtest-spi.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <functional>
#include <memory>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "harness/scenario/test_cluster.h"

namespace harness {
namespace {

using enum raft::MessageType;

// Returns the one failure that `steps` reports.
testing::TestPartResult FailureOf(const std::function<void()>& steps) {
  testing::TestPartResultArray failures;
  {
    const testing::ScopedFakeTestPartResultReporter reporter(&failures);
    EXPECT_THROW(steps(), testing::AssertionException);
  }
  EXPECT_EQ(failures.size(), 1);
  return failures.GetTestPartResult(0);
}

void ExpectFailure(const std::string& text,
                   const std::function<void()>& steps) {
  EXPECT_PRED_FORMAT2(testing::IsSubstring, text, FailureOf(steps).message());
}

bool HasTwoLeaders(const ClusterStatus& members) {
  return std::ranges::count(members, raft::Role::kLeader, &MemberStatus::role) >
         1;
}

class Steps : public testing::TestWithParam<std::string> {
 protected:
  static ClusterOptions On(ClusterOptions options = {}) {
    const bool is_subject = GetParam() == "subject";
    // NOLINTNEXTLINE(concurrency-mt-unsafe)
    if (const char* adapter = std::getenv("ADAPTER"); is_subject)
      options.subject = adapter == nullptr ? "false" : adapter;
    options.set.push_back("drive=" + (is_subject ? "sync" : GetParam()));
    return options;
  }
};
INSTANTIATE_TEST_SUITE_P(, Steps, testing::Values("async", "node", "subject"),
                         [](const auto& info) { return info.param; });

TEST_P(Steps, WritesSurviveChangesOfLeadersAndMembers) {
  TestCluster cluster(On({.spares = 1}));
  cluster.Elect(1);
  const std::string value = cluster.Write(1, "x");
  EXPECT_NE(cluster.Write(1, "y"), value);
  cluster.Crash(1);
  cluster.Elect(2);
  cluster.Restart(1);
  cluster.AddLearner(4);

  cluster.AddVoter(4);
  cluster.RunUntil("node 4 to catch up",
                   [&](const auto& all) { return all[3].query("x") == value; });
  cluster.Remove(3);
  cluster.TransferTo(4);
  EXPECT_EQ(cluster.Leader(), 4);
  EXPECT_EQ(cluster.Read(4, "x"), value);
  EXPECT_EQ(cluster.Status(4).membership.voters.size(), 3);
  cluster.ExpectRecovery();
}

TEST_P(Steps, AHeldFsyncDelaysTheCommitAndIsLostInACrash) {
  TestCluster cluster(On({.nodes = 2}));
  cluster.Elect(1);
  const HoldId fsync = cluster.Hold(2, NodeWork::kFsync);
  const RequestId write = cluster.StartWrite(1, "x");
  EXPECT_FALSE(cluster.IsAnswered(write));
  cluster.Crash(2);
  cluster.Release(fsync);
  cluster.Restart(2);
  EXPECT_LT(cluster.Status(2).last_index, cluster.Status(1).last_index);
  EXPECT_NE(cluster.Await(write), "");
}

TEST_P(Steps, AHeldMessageCanBeDuplicatedAndDropped) {
  TestCluster cluster(On({.nodes = 2}));
  const HoldId votes = cluster.Hold({.type = kVote});
  cluster.Timeout(1);
  const raft::Term term = cluster.Status(1).term;
  cluster.Duplicate(votes);
  cluster.Drop(votes);
  EXPECT_LT(cluster.Status(2).term, term);
  cluster.Deliver(votes);
  EXPECT_EQ(cluster.Status(2).leader, 1);
  EXPECT_EQ(cluster.Status(2).term, term);
}

TEST_P(Steps, AStepThatCannotHappenFailsAtItsLineWithATrace) {
  TestCluster cluster(On());
  cluster.Elect(1);
  cluster.Isolate(1);
  const auto failure = FailureOf([&] { cluster.Write(1, "x"); });
  EXPECT_EQ(failure.line_number(), __LINE__ - 1);
  const std::string text = failure.message();
  EXPECT_TRUE(text.contains("for the response to the write of client 1"))
      << text;
  EXPECT_TRUE(text.contains("link 1 to 2: cut")) << text;
  const size_t path = text.find("\ntrace: ") + 8;
  EXPECT_TRUE(
      std::filesystem::exists(text.substr(path, text.find('\n', path) - path)));
}

TEST_P(Steps, SearchesAndStepsCheckAnAlwaysOverAllMembers) {
  TestCluster cluster(On());
  cluster.Elect(1);
  cluster.Isolate(1);
  cluster.Always("one leader", std::not_fn(HasTwoLeaders));
  EXPECT_TRUE(cluster.Explore({.crashes = 1, .depth = 3}));
  for (const SimulationResult& found :
       {cluster.Fuzz(), cluster.Explore({.timeouts = 1, .deviations = 2})}) {
    EXPECT_EQ(found.evidence, "“one leader” does not hold");
    EXPECT_TRUE(std::filesystem::exists(found.trace_path));
  }
  ExpectFailure("user_property violated", [&] { cluster.Elect(2); });
}

TEST_P(Steps, SearchesReleaseHoldsAndCountASometimes) {
  TestCluster cluster(On({.nodes = 2}));
  cluster.Sometimes("applied",
                    [](const auto& all) { return !all[0].query("x").empty(); });
  cluster.Sometimes("never", [](const auto& all) { return all.empty(); });
  cluster.Elect(1);
  cluster.Hold({});
  const RequestId write = cluster.StartWrite(1, "x");
  for (const SimulationResult& found :
       {cluster.Fuzz({.runs = 3}), cluster.Explore({.deviations = 1})}) {
    EXPECT_TRUE(found);
    EXPECT_GT(found.sometimes.at("applied"), 0);
    EXPECT_EQ(found.not_reached.at(0), "sometimes: never");
  }
  EXPECT_FALSE(cluster.IsAnswered(write));
}

TEST_P(Steps, RecoveryKeepsFaultsThatLeaveNoQuorum) {
  for (const LastingFaults& faults : {LastingFaults{.isolated = {1, 2, 3}},
                                      {.down = {1}, .isolated = {2}},
                                      {.down = {3}, .hung_disk = {2}},
                                      {.down = {3}, .cut = {{1, 2}}}}) {
    TestCluster cluster(On());
    cluster.Elect(1);
    ExpectFailure("progress violated", [&] { cluster.ExpectRecovery(faults); });
  }
}

TEST_P(Steps, RecoveryKeepsItsFaultsAndEndsAllOthers) {
  TestCluster cluster(On({.nodes = 5}));
  cluster.Elect(1);
  cluster.Isolate(2);
  cluster.ExpectRecovery({.down = {1}, .cut = {{3, 4}}});
  EXPECT_FALSE(cluster.Status(1).up);
  EXPECT_FALSE(cluster.Try("heal node=2 peer=3"));
  cluster.Heal(3, 4);
  ExpectFailure("cannot happen", [&] { cluster.Heal(3, 4); });
}

TEST(NamedFaults, TryTakesAFaultOfItsBackendByName) {
  TestCluster cluster(
      {.recorded =
           R"(format: 1 subject {} setup { name: "drive" is: "node" })"});
  cluster.Elect(1);
  EXPECT_TRUE(cluster.Try("stop node=1"));
  EXPECT_FALSE(cluster.Try("fail node=1 option=8"));
  EXPECT_TRUE(cluster.Try("restart node=1"));
  ExpectFailure("unknown verb", [&] { cluster.Try("write_error node=1"); });
}

TEST_P(Steps, ARequestWaitsUntilItsNodeKnowsALeader) {
  TestCluster cluster(On());
  cluster.Elect(1);
  std::string value;
  for (const raft::NodeId restarted : {2, 1}) {
    cluster.Crash(restarted);
    cluster.Restart(restarted);
    value = cluster.Write(2, "x");
  }
  cluster.Crash(3);
  cluster.Restart(3);
  EXPECT_EQ(cluster.Read(3, "x"), value);
}

TEST_P(Steps, AQueryReadsKeysThatOnlyTheSearchWrites) {
  for (const char* key : {"y", "k2"}) {
    TestCluster cluster(On({.nodes = 1}));
    cluster.Elect(1);
    cluster.Write(1, "x");
    EXPECT_EQ(cluster.Status(1).query("k0"), cluster.Status(1).query("x"));
    cluster.Sometimes(
        "written", [&](const auto& all) { return !all[0].query(key).empty(); });
    EXPECT_GT(cluster.Fuzz({.runs = 10}).sometimes.at("written"), 0);
  }
}

TEST_P(Steps, CallsReachTheNewLeaderOfTheirSide) {
  const std::vector<std::function<void(TestCluster&)>> faults = {
      [](TestCluster& cluster) { cluster.Isolate(1); },
      [](TestCluster& cluster) { cluster.Remove(1); },
      [](TestCluster& cluster) { cluster.Partition({1, 5}); },
      [](TestCluster& cluster) {
        for (const raft::NodeId peer : {3, 4, 5}) cluster.Cut(1, peer);
      }};
  for (const auto& fault : faults) {
    for (const bool reads_first : {true, false}) {
      TestCluster cluster(On({.nodes = 5}));
      cluster.Elect(1);
      const std::string old = cluster.Write(1, "x");
      fault(cluster);
      if (reads_first) {
        EXPECT_EQ(cluster.Read(2, "x"), old);
      }
      const std::string value = cluster.Write(2, "x");
      EXPECT_EQ(cluster.Read(2, "x"), value);
    }
  }
}

TEST(Scenario, AWriteGoesToTheLeaderIfItsNodeDoesNotForward) {
  TestCluster cluster({.set = {"no_proposal_forwarding=all"}});
  cluster.Elect(1);
  const std::string value = cluster.Write(2, "x");
  EXPECT_EQ(cluster.Read(3, "x"), value);
}

// Counts its commands, and has no sessions.
class Tally final : public raft::StateMachine {
  raft::Result<std::string> Apply(const raft::Entry&) override {
    return std::to_string(++count_);
  }
  raft::Result<std::string> Changed(const raft::Entry&,
                                    const raft::MembershipChange&) override {
    return "";
  }
  std::string Query(std::string_view) override {
    return std::to_string(count_);
  }
  Picture TakePicture() override {
    return Bytes([text = std::to_string(count_) + std::string(200'000, ' ')] {
      return text;
    });
  }
  raft::Result<void> Restore(const raft::Snapshot& from) override {
    count_ = std::stoull(std::string(from.data.view()));
    return {};
  }
  uint64_t count_ = 0;
};

Workload Tallying() {
  return {.make = [] { return std::make_unique<Tally>(); },
          .command = [](Draw&) { return "add"; },
          .query = [](Draw&) { return "count"; }};
}

TEST(Scenario, AWriteWithAnUnknownOutcomeIsNotRepeatedWithoutRetries) {
  TestCluster cluster({.workload = Tallying()});
  cluster.Elect(1);
  // Node 2 reaches the leader, and does not learn of the commit.
  cluster.Hold({.to = 2, .type = kApp});
  cluster.Always("applied once",
                 [](const auto& all) { return all[0].query("") != "2"; });
  ExpectFailure("the response to the write", [&] { cluster.Write(2, "add"); });
}

TEST(Scenario, AStepWaitsForATransferOfAnyLength) {
  TestCluster cluster(
      {.set = {"snapshot_chunk_bytes=40"}, .workload = Tallying()});
  cluster.Elect(1);
  cluster.Tick(10);
  cluster.Crash(3);
  cluster.Write(1, "add");
  cluster.Compact(1);
  cluster.Restart(3);
  cluster.RunUntil("node 3 to catch up",
                   [](const auto& all) { return all[2].query("") == "1"; });
}

TEST(Scenario, AFuzzWithAnIneffectiveSettingIsInconclusive) {
  const TestCluster cluster({.set = {"drive=sync", "threads=1"}});
  EXPECT_TRUE(cluster.Fuzz({.runs = 1}).error.contains("cannot take effect"));
}

TEST(Scenario, ASubstituteForAFaultIsPrinted) {
  TestCluster cluster;
  cluster.Elect(1);
  testing::internal::CaptureStderr();
  cluster.ExpectRecovery({.hung_disk = {1}});
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "it is isolated instead",
                      testing::internal::GetCapturedStderr());
}

// Nodes 2 and 3 have the removal of the dead node 4, but do not know that it is
// committed. They need 3 of 4 votes (docs/limits.md#elections).
TEST(Scenario, TheLeaderDiesBeforeARemovalIsKnownToBeCommitted) {
  const auto stall = [](TestCluster& cluster) {
    cluster.Elect(1);
    cluster.Crash(4);
    const HoldId acknowledgements = cluster.Hold({.to = 1, .type = kAppResp});
    cluster.StartReconfigure({1, 2, 3});
    cluster.Cut(1, 2);
    cluster.Cut(1, 3);
    cluster.Release(acknowledgements);
    EXPECT_EQ(cluster.Status(1).membership.voters.size(), 3);
    cluster.Crash(1);
  };
  for (const char* drive : {"drive=atomic", "drive=node"}) {
    TestCluster stalled({.nodes = 4, .set = {drive}});
    stall(stalled);
    ExpectFailure("there is no leader",
                  [&] { stalled.ExpectRecovery({.down = {1, 4}}); });
    for (const raft::NodeId still_down : {1, 4}) {
      TestCluster cluster({.nodes = 4, .set = {drive}});
      stall(cluster);
      cluster.ExpectRecovery({.down = {still_down}});
    }
  }
}

TEST(Scenario, ThePropertiesOfACounterexampleSeeAllNodes) {
  for (const char* drive : {"drive=atomic", "drive=node"}) {
    TestCluster cluster({.spares = 1, .set = {drive}});
    cluster.Elect(1);
    size_t fewest = SIZE_MAX;
    cluster.Always("three are up", [&](const ClusterStatus& all) {
      fewest = std::min(fewest, all.size());
      return std::ranges::count(all, true, &MemberStatus::up) >= 3;
    });
    EXPECT_EQ(cluster.Fuzz({.seed = 10}).trace_actions, 2);
    EXPECT_EQ(fewest, 4);
  }
}

// Without the election, the condition throws instead of being false.
TEST(Scenario, AFalsePropertyIsNotMinimizedIntoOneThatThrows) {
  TestCluster cluster;
  cluster.Elect(1);
  cluster.Always("3 is up", [](const ClusterStatus& all) {
    if (!all[2].up && all[0].term < 2) throw std::range_error("too early");
    return all[2].up;
  });
  EXPECT_EQ(cluster.Fuzz().evidence, "“3 is up” does not hold");
}

TEST(Scenario, AJointChangeCanHaveLearners) {
  TestCluster cluster({.spares = 1, .set = {"drive=node"}});
  cluster.Elect(1);
  cluster.EnterJoint({1, 2}, {3, 4});
  cluster.LeaveJoint();
  EXPECT_EQ(cluster.Status(1).membership.voters, raft::IdList({1, 2}));
  EXPECT_EQ(cluster.Status(1).membership.learners, raft::IdList({3, 4}));
}

TEST(Scenario, ADamagedMemberIsRepairedAndRefilled) {
  TestCluster cluster({.set = {"drive=node"}});
  cluster.Elect(1);
  cluster.Tick(10);
  cluster.Write(1, "x");
  cluster.Damage(3);
  cluster.Repair(3);
  EXPECT_EQ(cluster.Status(3).query("x"), "");
  cluster.ExpectRecovery();
  EXPECT_EQ(cluster.Status(3).commit, cluster.Status(1).commit);
  cluster.Crash(2);
  ExpectFailure("no damage to repair", [&] { cluster.Repair(2); });

  TestCluster alone({.nodes = 1, .set = {"drive=node"}});
  alone.Write(1, "x");
  alone.Damage(1);
  ExpectFailure("is refused", [&] { alone.Restart(1); });
  ExpectFailure("needs raft::Node", [] { TestCluster().Damage(1); });
}

TEST(Scenario, ElectsAnyOfNineNodesDespiteLeases) {
  for (const char* drive : {"drive=atomic", "drive=node"}) {
    for (const char* more : {"pre_vote=none", "pre_vote=all", "max_skew=1"}) {
      TestCluster cluster(
          {.nodes = 9, .set = {drive, more, "check_quorum=all"}});
      for (const raft::NodeId id : {9, 2, 5}) {
        cluster.Elect(id);
        for (int i = 0; i < 10; ++i) cluster.Write(id, "x");
        EXPECT_EQ(cluster.Leader(), id);
      }
    }
  }
}

TEST(Scenario, TimeAndJointChangesTakeEffect) {
  TestCluster cluster;
  cluster.TickNode(2, 20);
  EXPECT_EQ(cluster.Status(1).leader, 2);
  cluster.EnterJoint({1, 3});
  cluster.LeaveJoint();
  cluster.Crash(2);
  cluster.Tick(60);
  EXPECT_EQ(cluster.Status(cluster.Status(1).leader).membership.voters.size(),
            2);
}

TEST(Scenario, AnInconclusiveSearchIsNotTrue) {
  TestCluster cluster;
  cluster.Elect(1);
  for (const ExploreBounds& bounds :
       {ExploreBounds(), {.timeouts = 3, .states_max = 100}}) {
    const SimulationResult result = cluster.Explore(bounds);
    EXPECT_FALSE(result);
    EXPECT_TRUE(result.error.starts_with("inconclusive")) << result.error;
  }
  EXPECT_FALSE(cluster.Explore({.crashes = 1, .set = {"nodes=5"}}));
}

TEST(Scenario, AFailedExpectationShowsTheCauseAndTheTrace) {
  TestCluster cluster;
  cluster.Always("1 is up", [](const auto& all) { return all[0].up; });
  const SimulationResult found = cluster.Fuzz();
  EXPECT_NONFATAL_FAILURE(
      EXPECT_TRUE(found),
      "“1 is up” does not hold\ntrace: " + found.trace_path);
  EXPECT_NONFATAL_FAILURE(EXPECT_TRUE(TestCluster().Explore({})),
                          "inconclusive: the bounds allow no action");
}

TEST(Scenario, APassPrintsItsSeedsAndItsMissedGoals) {
  TestCluster cluster;
  cluster.Sometimes("never", [](const auto& all) { return all.empty(); });
  testing::internal::CaptureStderr();
  EXPECT_TRUE(cluster.Fuzz({.seed = 7, .runs = 3}));
  const std::string text = testing::internal::GetCapturedStderr();
  EXPECT_TRUE(text.contains("sometimes: never: never true")) << text;
  EXPECT_TRUE(text.contains("No violation in 3 runs with seeds ")) << text;
}

TEST(Scenario, BadInputHasAClearError) {
  ExpectFailure("nodes", [] { const TestCluster cluster({.nodes = 99}); });
  ExpectFailure("whole servers",
                [] { const TestCluster cluster({.set = {"drive=server"}}); });
  ExpectFailure("there is no node 7", [] { TestCluster().Elect(7); });
  ExpectFailure("cannot happen", [] { TestCluster().Restart(1); });
  ExpectFailure("not active", [] { TestCluster().Release({}); });
  ExpectFailure("another `drive`",
                [] { TestCluster().Hold(1, NodeWork::kFsync); });
  ExpectFailure("unknown verb", [] { TestCluster().Try("dance"); });
  ExpectFailure("needs a condition",
                [] { TestCluster().Always("x", nullptr); });
}

class Journal : public raft::StateMachine {
 public:
  raft::Result<std::string> Apply(const raft::Entry& entry) override {
    return text_ += entry.data.view();
  }
  raft::Result<std::string> Changed(
      const raft::Entry& /*entry*/,
      const raft::MembershipChange& /*change*/) override {
    return "";
  }
  std::string Query(std::string_view /*query*/) override { return text_; }
  Picture TakePicture() override {
    return [text = text_]() -> raft::Result<std::string> { return text; };
  }
  raft::Result<void> Restore(const raft::Snapshot& snapshot) override {
    text_ = snapshot.data.view();
    return {};
  }

 private:
  std::string text_;
};

Workload Journaling(std::vector<UserProperty> properties = {}) {
  return {.make = [] { return std::make_unique<Journal>(); },
          .command = [](Draw&) { return "."; },
          .query = [](Draw&) { return "?"; },
          .properties = std::move(properties)};
}

TEST(Workload, AScenariosOwnCommandsStayInItsTraces) {
  const Workload workload =
      Journaling({Always("b is last", [](const auto& all) {
        return !all[0].query("").contains("b.");
      })});
  TestCluster cluster({.workload = workload});
  cluster.Elect(1);
  EXPECT_EQ(cluster.Write(1), ".");
  EXPECT_EQ(cluster.Write(2, "\"\n\377b"), ".\"\n\377b");
  EXPECT_EQ(cluster.Read(3), cluster.Status(1).machine->Query(""));
  const SimulationResult found = cluster.Fuzz();
  EXPECT_EQ(ReplayTrace(workload, found.trace_path).invariant, "user_property");
  EXPECT_TRUE(ReplayTrace(Journaling(), found.trace_path)
                  .error.contains("does not have the property"));
}

TEST(Workload, BothSearchesTakeSnapshots) {
  class Forgetful final : public Journal {
    Picture TakePicture() override {
      return Bytes([] { return "."; });
    }
  };
  Workload workload = Journaling();
  workload.make = [] { return std::make_unique<Forgetful>(); };
  TestCluster cluster({.nodes = 1, .workload = workload});
  cluster.Write(1, "a");
  for (const SimulationResult& found :
       {cluster.Fuzz(), cluster.Explore({.proposals = 1,
                                         .crashes = 1,
                                         .deviations = 3,
                                         .set = {"snapshots=1"}})}) {
    EXPECT_EQ(found.invariant, "replicas_match_reference");
  }
}

TEST(Workload, SimulateReportsAFailureBeforeItMinimizes) {
  testing::internal::CaptureStderr();
  const SimulationResult found =
      Simulate(Journaling({Always("one leader", std::not_fn(HasTwoLeaders))}));
  const std::string text = testing::internal::GetCapturedStderr();
  EXPECT_LT(
      text.find(fmt::format(
          "user_property violated with seed {}\n  full trace: ", found.seed)),
      text.find("Minimizing"));
  std::string full = found.trace_path;
  EXPECT_TRUE(std::filesystem::exists(full.erase(full.rfind(".min"), 4)));
}

// The same condition is counted with and without being a goal.
TEST(Workload, TheGuidedSearchSteersTowardsASometimes) {
  const auto count = [](bool is_goal) {
    uint64_t held = 0;
    const Condition two_nodes = [&](const auto& all) {
      held += all.size() == 2 ? 1 : 0;
      return all.size() == 2 && is_goal;
    };
    EXPECT_TRUE(Simulate(Journaling({Sometimes("two nodes", two_nodes)}),
                         {.runs = 400, .steps = 50}));
    return held;
  };
  EXPECT_GT(count(true), 2 * count(false));
}

}  // namespace
}  // namespace harness
