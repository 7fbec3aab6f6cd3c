#include "harness/backends/node/node_backend.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/action/action.h"
#include "harness/action/apply.h"
#include "harness/action/liveness/lasting.h"
#include "harness/action/named/node_faults.h"
#include "harness/backends/node/host.h"
#include "harness/backends/node/service_workload.h"
#include "harness/backends/node/settings.h"
#include "harness/run/run.h"
#include "harness/strategy/strategies.h"
#include "harness/trace/replay.h"
#include "harness/trace/trace.h"
#include "harness/view/presenter.h"
#include "harness/world/setup.h"
#include "invariants/all.h"
#include "invariants/node_invariants.h"
#include "raft/types.h"

namespace harness::node_sim {
namespace {

std::shared_ptr<Backend> OpenService() {
  return OpenNodeBackend(ServiceWorkloads()).value();
}

// Builds a trace of a cluster, and explains it.
class Script {
 public:
  explicit Script(
      uint64_t nodes,
      std::vector<std::pair<std::string, std::string>> options = {}) {
    trace_.setup = {.nodes = nodes,
                    .drive = static_cast<uint64_t>(Drive::kNode)};
    trace_.subject.emplace().options = std::move(options);
    trace_.backend = OpenService();
  }

  Script& Do(Verb verb, uint64_t option = 0) {
    trace_.actions.push_back({.verb = verb, .node = 1, .option = option});
    return *this;
  }
  Script& Inject(NodeFault fault, uint64_t parameter = 0) {
    return Do(Verb::kFail, FailOption(fault, parameter));
  }
  Script& Do(std::string_view text) {
    trace_.actions.push_back(ParseAction(text, NodeFaults()).value());
    return *this;
  }
  // Runs the workers of node 1 for long enough to apply and save an entry.
  Script& Work() {
    for (int round = 0; round < 6; ++round) {
      Do(Verb::kReady).Do(Verb::kSync).Do(Verb::kApply).Do(Verb::kHear);
    }
    return *this;
  }
  Script& Elect() { return Do(Verb::kTimeout).Work(); }
  Script& Write() {
    trace_.actions.push_back({.verb = Verb::kPropose, .node = 1, .client = 1});
    return Work();
  }
  Script& Settle(const SettleOption& option = {}) {
    trace_.actions.push_back(
        {.verb = Verb::kSettle, .option = EncodeSettling(option)});
    return *this;
  }
  harness::Setup& setup() { return trace_.setup; }

  // Succeeds if there is no violation and the explanation has `text`.
  testing::AssertionResult Shows(std::string_view text) {
    Complete(trace_);
    const std::string story = StoryText(FramesOf(trace_, ""));
    if (!trace_.violation && story.contains(text)) {
      return testing::AssertionSuccess();
    }
    return testing::AssertionFailure() << story;
  }
  const Trace& trace() const { return trace_; }

 private:
  Trace trace_;
};

TEST(NodeBackend, AClientGetsTheResultOfItsCommand) {
  EXPECT_TRUE(Script(1).Elect().Write().Shows("Client 1 gets the response"));
}

TEST(NodeBackend, AFileFaultStrikesOnlyItsSite) {
  const auto after = [](const std::string& fault) {
    return Script(1).Elect().Do("file_fault node=1 " + fault).Write();
  };
  const std::string log = "file=segment thread=append ";
  EXPECT_TRUE(after(log + "call=fsync").Shows("Node 1 stops and reports"));
  EXPECT_TRUE(after(log + "call=write effect=power_cut")
                  .Shows("The power fails between two file operations"));
  EXPECT_TRUE(
      after(log + "call=write effect=disk_fills").Shows("The disk fails"));
  for (const std::string& elsewhere :
       {log + "call=rename", log + "call=fsync nth=3",
        std::string("file=identity thread=append call=fsync"),
        std::string("file=segment thread=read call=fsync")}) {
    EXPECT_TRUE(after(elsewhere).Shows("Client 1 gets the response"));
  }
}

TEST(NodeBackend, AFileFaultWaitsAcrossARestart) {
  EXPECT_TRUE(Script(1)
                  .Elect()
                  .Do("file_fault node=1 call=read file=segment thread=caller")
                  .Do(Verb::kKill)
                  .Do(Verb::kRestart)
                  .Shows("Node 1 cannot start"));
}

TEST(NodeBackend, AFailedDiskOrStateMachineStopsTheNode) {
  for (const NodeFault fault :
       {NodeFault::kDiskError, NodeFault::kSyncError, NodeFault::kApplyError,
        NodeFault::kException}) {
    EXPECT_TRUE(Script(1).Elect().Inject(fault).Write().Shows(
        "Node 1 stops and reports"));
  }
}

TEST(NodeBackend, AFailedRestoreStopsTheNode) {
  Script script(1, {{"snapshot_every", "1"}});
  script.Elect().Write().Inject(NodeFault::kRestoreError);
  EXPECT_TRUE(script.Do(Verb::kKill)
                  .Do(Verb::kRestart)
                  .Work()
                  .Shows("makes Restore fail"));
  EXPECT_TRUE(script.Shows("Node 1 stops and reports"));
}

TEST(NodeBackend, PowerFailsInsideATask) {
  EXPECT_TRUE(Script(1)
                  .Elect()
                  .Inject(NodeFault::kPowerCut, 1)
                  .Write()
                  .Shows("The power fails between two file operations"));
}

TEST(NodeBackend, AFullDiskStopsANodeWithoutAReserve) {
  EXPECT_TRUE(Script(1).Elect().Do(Verb::kFill).Write().Shows("No space left"));
}

TEST(NodeBackend, APausedNodeRunsNoTaskUntilItResumes) {
  Script script(1);
  script.Elect().Inject(NodeFault::kPause).Write();
  EXPECT_FALSE(script.Shows("gets the response"));
  EXPECT_TRUE(script.Do(Verb::kTick).Work().Shows("gets the response"));
}

TEST(NodeBackend, StopReportsThatItsLastWriteFailed) {
  EXPECT_TRUE(Script(1)
                  .Inject(NodeFault::kDiskError)
                  .Inject(NodeFault::kStop)
                  .Shows("Stop"));
}

// The second fsync is that of the directory, after the file has its name.
TEST(NodeBackend, TheFileOfAFailedSnapshotIsRemoved) {
  Script script(1, {{"snapshot_every", "1"}, {"snapshots_kept", "1"}});
  script.Do(Verb::kApply)
      .Inject(NodeFault::kSyncError, 1)
      .Do(Verb::kHear)
      .Work();
  EXPECT_TRUE(script.Elect().Write().Shows("cannot sync the directory"));
}

TEST(NodeBackend, AFileIsUnreadableUntilARestart) {
  // With 9 members the snapshot exceeds a chunk, so it is read after the start.
  Script script(9, {{"snapshot_every", "1"},
                    {"log_kept", "1000"},
                    {"snapshot_chunk_bytes", "40"}});
  script.Settle().Work().Do(Verb::kKill).Do(Verb::kRestart);
  script.Inject(NodeFault::kUnreadableSnapshot).Work();
  EXPECT_TRUE(script.Shows("Node 1 stops and reports"));
  EXPECT_FALSE(script.Shows("restores the snapshot"));
  EXPECT_TRUE(script.Do(Verb::kRestart).Work().Shows("restores the snapshot"));
}

TEST(NodeBackend, FaultsKeepTheirOptions) {
  EXPECT_EQ(FailOption(NodeFault::kForeignMember, 7), 127);
  EXPECT_EQ(FailOption(NodeFault::kDamagedChunk, 3), 178);
  EXPECT_EQ(NodeFaultOf(178), NodeFault::kDamagedChunk);
  EXPECT_EQ(node_fault::kBit({.option = 178}), 3);
  EXPECT_EQ(NodeFaultOf(138), NodeFault::kRottedSnapshot);
  EXPECT_EQ(NodeFaultOf(139), NodeFault::kFileError);
  EXPECT_EQ(NodeFaultOf(141), NodeFault::kMissingSnapshot);
  EXPECT_FALSE(NodeFaultOf(142).has_value());
  EXPECT_FALSE(NodeFaultOf(UINT64_MAX).has_value());
  // Fuzz inputs select an option modulo this number.
  EXPECT_EQ(InitialWorld(Script(1).trace()).member(1).fail_options(), 128);
}

TEST(NodeBackend, TheOptionsOfChunkedTransfersAreOftenDrawnTogether) {
  const auto backend = OpenService();
  const auto transfers = [](const Cluster& cluster) {
    const Settings drawn = SettingsOf(cluster);
    return drawn.snapshot_chunk_bytes != kWholeSnapshots &&
           drawn.log_kept_max == 0 && drawn.log_kept <= 1 &&
           (drawn.snapshot_every == 1 || drawn.snapshot_every == 3);
  };
  int combined = 0;
  int independent = 0;
  for (uint64_t seed = 0; seed < 1000; ++seed) {
    Random random(seed);
    Random copy = random;
    const auto cluster = backend->Draw({}, {}, random);
    if (transfers(cluster.value())) ++combined;
    if (transfers(SeededNodeCluster(*backend, copy))) ++independent;
  }
  EXPECT_GT(combined, 150);
  EXPECT_LT(independent, 50);
}

TEST(NodeBackend, ASeedInAFuzzInputSelectsTheClusterOfRelease090) {
  Random random(7);
  const Settings drawn = SettingsOf(SeededNodeCluster(*OpenService(), random));
  EXPECT_EQ(drawn.snapshot_every, 8U);
  EXPECT_EQ(drawn.segment_bytes, 700U);
  EXPECT_EQ(drawn.admit, 1U);
  EXPECT_EQ(drawn.short_write_bytes, 7U);
  EXPECT_EQ(drawn.setup.jitter_seed, 3882525348760934407U);
}

TEST(NodeBackend, RunsDrawEveryValueAndSomeHaveAllDefaults) {
  const auto backend = OpenService();
  std::set<std::pair<std::string, std::string>> drawn;
  int with_defaults = 0;
  for (uint64_t seed = 0; seed < 1600; ++seed) {
    Random random(seed);
    const auto options = backend->Draw({}, {}, random).value().settings.options;
    drawn.insert(options.begin(), options.end());
    with_defaults += static_cast<int>(std::ranges::all_of(
        backend->DefaultCluster().settings.options, [&](const auto& one) {
          return std::ranges::count(options, one) != 0;
        }));
  }
  EXPECT_NEAR(with_defaults, 100, 30);
  for (const Option& option : backend->info().options) {
    for (const Option::Value& value : option.values)
      EXPECT_TRUE(drawn.contains({option.name, value.text})) << option.name;
  }
}

TEST(NodeBackend, ImpostorsAreDetected) {
  Script script(3, {{"identity", "derived"}});
  script.Settle().Settle();
  EXPECT_TRUE(script.Inject(NodeFault::kWipedCopy).Shows("an empty directory"));
  EXPECT_TRUE(
      script.Inject(NodeFault::kForeignMember).Shows("another cluster"));
}

TEST(NodeBackend, ChecksEveryInvariantButOne) {
  const ViolationFilter filter(OpenService()->Unchecked({}));
  for (const auto table : {invariants::All(), invariants::NodeInvariants()}) {
    for (const invariants::Invariant& row : table) {
      EXPECT_EQ(filter.Ignores(row.name), row.name == "state_machines_agree")
          << row.name;
    }
  }
}

TEST(NodeBackend, AClusterStartsWithItsLearners) {
  Script script(1);
  script.setup().learners = 1;
  ASSERT_TRUE(script.Settle().Shows(""));
  Replay(script.trace(),
         [](uint64_t, const Action& action, const World& world) {
           if (action.verb != Verb::kSettle) return;
           EXPECT_EQ(world.member(2).membership().learners, raft::IdList{2});
           EXPECT_FALSE(world.member(2).commands().empty());
         });
}

TEST(NodeBackend, ALeaderWithALastingDiskFaultYields) {
  for (const Fault fault : {Fault::kHungDisk, Fault::kFullDisk}) {
    uint64_t yielded = 0;
    for (size_t sick = 0; sick < 3; ++sick) {  // One of them leads.
      Script script(3, {{"yields_when_sick", "1"},
                        {"reserve_bytes", "1024"},
                        {"admit", "1"}});
      SettleOption option = {.settling = Settling::kLasting};
      option.faults.at(sick) = fault;
      ASSERT_TRUE(script.Settle().Settle(option).Shows(""));
      yielded +=
          Replay(script.trace())
              .milestones.Count(invariants::Milestone::kSickLeaderYielded);
    }
    EXPECT_GT(yielded, 0);
  }
}

TEST(NodeBackend, AnOlderCopyOfAWorldContinuesFromItsOwnState) {
  const Script script(3);
  World world = InitialWorld(script.trace());
  Applier applier;
  ASSERT_FALSE(applier.Apply(world, {.verb = Verb::kTimeout, .node = 1}));
  World copy = world;
  ASSERT_FALSE(applier.Apply(world, {.verb = Verb::kSettle}));
  EXPECT_NE(copy.GetFingerprint(), world.GetFingerprint());
  ASSERT_FALSE(applier.Apply(copy, {.verb = Verb::kSettle}));
  EXPECT_EQ(copy.GetFingerprint(), world.GetFingerprint());
}

TEST(NodeBackend, ARunDependsOnlyOnItsTrace) {
  Script first(3, {{"identity", "checked"}, {"snapshot_every", "3"}});
  ASSERT_TRUE(first.Settle().Do(Verb::kCrash, 3).Settle().Shows(""));
  Trace second = first.trace();
  second.backend = OpenService();
  Complete(second);
  EXPECT_EQ(second.fingerprints, first.trace().fingerprints);
}

TEST(NodeBackend, EveryStrategyCommitsWithoutAViolation) {
  Runner runner(OpenService);
  RunSpec run;
  for (const StrategyRow& strategy : Strategies()) {
    run.strategy = strategy.name;
    uint64_t committed = 0;
    for (int i = 0; i < 8; ++i, ++run.seed) {
      const RunResult result = runner.Run(run).value();
      if (result.violation) {
        FAIL() << "seed " << run.seed << ": " << result.violation->evidence;
      }
      committed += result.record.highest_commit;
    }
    EXPECT_GT(committed, 60) << strategy.name;
  }
}

}  // namespace
}  // namespace harness::node_sim
