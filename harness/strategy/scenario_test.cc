// Tests of the strategies `episodes` and `novelty`, and of their parts.
#include <gtest/gtest.h>

#include <cstdint>
#include <map>
#include <string_view>
#include <vector>

#include "harness/action/action.h"
#include "harness/action/apply.h"
#include "harness/strategy/node_events.h"
#include "harness/strategy/strategies.h"
#include "harness/strategy/traffic.h"
#include "harness/world/random.h"
#include "harness/world/setup.h"
#include "harness/world/world.h"

namespace harness {
namespace {

constexpr uint64_t kAllTypes = ~uint64_t{0};

harness::Setup SetupWithDrive(Drive drive) {
  harness::Setup setup;
  setup.drive = static_cast<uint64_t>(drive);
  return setup;
}

// A cluster whose messages and work a Traffic chooses.
struct TrafficCluster {
  explicit TrafficCluster(const MessageFaults& faults,
                          Drive drive = Drive::kAtomic)
      : world(SetupWithDrive(drive)),
        traffic(world.setup(), faults, Random(1)),
        watch(world.setup()) {}

  NodeEvents Do(const Action& action) {
    EXPECT_FALSE(applier.Apply(world, action).has_value());
    return watch.After(world, action);
  }

  // Returns the events at each node.
  std::map<raft::NodeId, uint64_t> Rest() {
    std::map<raft::NodeId, uint64_t> events;
    while (const auto action = traffic.Next(world)) {
      const NodeEvents found = Do(*action);
      events[found.node] |= found.events;
    }
    return events;
  }

  void Elect() {
    Do({.verb = Verb::kTimeout, .node = 1});
    Rest();
  }

  World world;
  Traffic traffic;
  EventWatch watch;
  Applier applier;
};

TEST(Traffic, FinishesAllWorkWithoutFaults) {
  for (const Drive drive : {Drive::kAtomic, Drive::kSync, Drive::kLate}) {
    TrafficCluster cluster({}, drive);
    cluster.Elect();
    const World& world = cluster.world;
    EXPECT_TRUE(world.member(1).leads());
    EXPECT_EQ(world.member(3).applied(), world.member(1).View().last_index);
    EXPECT_EQ(world.network.in_flight(), 0U);
    EXPECT_EQ(world.record.no_ops, 0U);
  }
}

TEST(Traffic, DelaysOnlyTheSelectedTypeUntilTheRelease) {
  TrafficCluster cluster(
      {.types = uint64_t{1} << static_cast<int>(raft::MessageType::kVoteResp),
       .delay_one_in = 1});
  cluster.Elect();
  EXPECT_EQ(cluster.world.member(2).View().vote, 1U);
  EXPECT_FALSE(cluster.world.member(1).leads());
  cluster.traffic.Release();
  cluster.Rest();
  EXPECT_TRUE(cluster.world.member(1).leads());
}

TEST(Traffic, KeepsDuplicatesWhileTheClusterGoesOn) {
  TrafficCluster cluster({.types = kAllTypes, .duplicate_one_in = 2});
  cluster.Elect();
  EXPECT_TRUE(cluster.world.member(1).leads());
  EXPECT_GT(cluster.world.network.in_flight(), 0U);
  cluster.traffic.Release();
  cluster.Rest();
  EXPECT_EQ(cluster.world.network.in_flight(), 0U);
}

TEST(Traffic, LeavesRoomOnALink) {
  TrafficCluster cluster({.types = kAllTypes, .duplicate_one_in = 1});
  cluster.Elect();
  EXPECT_TRUE(cluster.world.member(1).leads());
  EXPECT_EQ(cluster.world.record.lost, 0U);
}

TEST(Traffic, HoldsAMessageOnACutLinkUntilTheRelease) {
  TrafficCluster cluster({});
  cluster.Do({.verb = Verb::kTimeout, .node = 1});
  cluster.Do({.verb = Verb::kIsolate, .node = 3});
  cluster.Rest();
  EXPECT_EQ(cluster.world.member(3).View().vote, raft::kNone);
  cluster.traffic.Release();
  cluster.Rest();
  EXPECT_EQ(cluster.world.member(3).View().vote, 1U);
}

TEST(EventWatch, ReportsWhatChangedAndNothingElse) {
  using enum NodeEvent;
  TrafficCluster cluster({}, Drive::kSync);
  cluster.Elect();
  cluster.Do({.verb = Verb::kBeat, .node = 1});
  EXPECT_EQ(cluster.Rest()[2], EventBit(kHeartbeat));

  cluster.Do({.verb = Verb::kPropose, .node = 1, .client = 1});
  const uint64_t replicates =
      EventBit(kLog) | EventBit(kWrite) | EventBit(kCommit) | EventBit(kApply);
  EXPECT_EQ(cluster.Rest()[2] & ~EventBit(kLongWrite), replicates);

  EXPECT_EQ(cluster.Do({.verb = Verb::kCompact, .node = 2}).events,
            EventBit(kSnapshot));
  cluster.Do({.verb = Verb::kChange,
              .node = 1,
              .peer = 3,
              .option = static_cast<uint64_t>(Change::kRemove)});
  EXPECT_NE(cluster.Rest()[2] & EventBit(kMembership), 0U);
  EXPECT_EQ(cluster.Do({.verb = Verb::kTimeout, .node = 2}).events,
            EventBit(kTerm) | EventBit(kRole));
  EXPECT_EQ(cluster.Do({.verb = Verb::kCrash, .node = 2}).events, 0U);
  EXPECT_EQ(cluster.Do({.verb = Verb::kRestart, .node = 2}).events, 0U);
}

struct RareEvents {
  uint64_t torn_writes = 0;
  // Reads at a leader that lacks an entry that another leader has committed.
  uint64_t deposed_reads = 0;
  // Changes at a leader that has committed nothing in its term, while an older
  // leader has an unapplied change.
  uint64_t contested_changes = 0;
};

bool IsContestedChange(const World& world, const Action& action) {
  if (action.verb != Verb::kChange) return false;
  const Member& leader = world.member(action.node);
  const auto view = leader.View();
  if (!leader.leads() || leader.TermAt(view.commit) == view.term) return false;
  for (raft::NodeId id = 1; id <= world.setup().total(); ++id) {
    const Member& other = world.member(id);
    if (other.leads() && other.View().term < view.term &&
        other.UnappliedChanges() != 0) {
      return true;
    }
  }
  return false;
}

RareEvents CountRareEvents(std::string_view name, const harness::Setup& setup) {
  constexpr uint64_t kRuns = 100;
  constexpr uint64_t kSteps = 500;
  RareEvents count;
  for (uint64_t seed = 1; seed <= kRuns; ++seed) {
    World world(setup);
    Applier applier;
    const auto strategy = FindStrategy(name)->make(setup, kSteps, Random(seed));
    for (uint64_t step = 0; step < kSteps; ++step) {
      const Action action = strategy->Next(world);
      if (action.verb == Verb::kCrash && action.option > 0 &&
          action.option < world.member(action.node).unsynced()) {
        ++count.torn_writes;
      }
      if (action.verb == Verb::kRead && world.member(action.node).leads() &&
          world.member(action.node).View().commit <
              world.record.highest_commit) {
        ++count.deposed_reads;
      }
      if (IsContestedChange(world, action)) ++count.contested_changes;
      EXPECT_FALSE(applier.Apply(world, action).has_value());
    }
  }
  return count;
}

TEST(Episodes, TearsWritesAndReadsAtDeposedLeadersMoreThanARandomWalk) {
  const harness::Setup setup = SetupWithDrive(Drive::kSync);
  const RareEvents aimed = CountRareEvents("episodes", setup);
  const RareEvents random = CountRareEvents("random", setup);
  EXPECT_GT(aimed.torn_writes, 2 * random.torn_writes);
  EXPECT_GT(aimed.deposed_reads, 10 + 5 * random.deposed_reads);
}

TEST(Episodes, ElectsASecondLeaderWithBoundedClockSkew) {
  harness::Setup setup;
  setup.max_skew = 1;
  EXPECT_GT(CountRareEvents("episodes", setup).deposed_reads, 10U);
}

TEST(Episodes, ContestsChangesOfNewLeadersMoreThanARandomWalk) {
  harness::Setup setup;
  setup.spares = 2;
  EXPECT_GT(CountRareEvents("episodes", setup).contested_changes,
            20 + 5 * CountRareEvents("random", setup).contested_changes);
}

TEST(Novelty, InjectsFewerFaultsAsStatesRepeat) {
  const harness::Setup setup = SetupWithDrive(Drive::kSync);
  constexpr uint64_t kQuarter = 500;
  std::vector<uint64_t> crashes(4);
  for (uint64_t seed = 1; seed <= 30; ++seed) {
    World world(setup);
    Applier applier;
    const auto novelty =
        FindStrategy("novelty")->make(setup, 4 * kQuarter, Random(seed));
    for (uint64_t step = 0; step < 4 * kQuarter; ++step) {
      const Action action = novelty->Next(world);
      if (action.verb == Verb::kCrash) ++crashes[step / kQuarter];
      EXPECT_FALSE(applier.Apply(world, action).has_value());
    }
  }
  EXPECT_GT(crashes.front(), 2 * crashes.back());
}

TEST(Strategies, AimedOnesAreDrawnForSubjectsOnly) {
  Random random(7);
  std::map<std::string_view, int> native;
  std::map<std::string_view, int> subject;
  for (int i = 0; i < 1000; ++i) {
    ++native[DrawStrategy(random).name];
    ++subject[DrawSubjectStrategy(random).name];
  }
  EXPECT_FALSE(native.contains("episodes"));
  EXPECT_FALSE(native.contains("novelty"));
  EXPECT_EQ(subject.size(), Strategies().size() - 1);  // All but `lively`.
}

}  // namespace
}  // namespace harness
