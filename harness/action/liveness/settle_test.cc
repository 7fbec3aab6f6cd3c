#include "harness/action/liveness/settle.h"

#include <gtest/gtest.h>

#include <atomic>
#include <string>

#include "harness/action/liveness/demands.h"
#include "harness/action/scenes.h"
#include "harness/action/work.h"

namespace harness {
namespace {

SettleResult SettleOf(World& world, const SettleOption& option,
                      Doer& doer, const std::atomic<bool>* interrupted = nullptr) {
  return Settle(world, option, doer, {.each = {}, .interrupted = interrupted});
}

SettleResult SettleOf(World& world, const SettleOption& option) {
  Applier applier;
  return SettleOf(world, option, applier);
}

TEST(Settle, ACoreGoesOnWhateverIsWrongWithItsLeader) {
  for (const Fault fault : {Fault::kDown, Fault::kCutOff, Fault::kDeaf,
                            Fault::kMute, Fault::kFrayed}) {
    World world = Led(3);
    const SettleResult result = SettleOf(world, Lasts({fault}));
    EXPECT_EQ(result.settled.missing, "");
    EXPECT_FALSE(result.violation.has_value());
    EXPECT_EQ(world.replica(1).up(), fault != Fault::kDown);
    const bool severed = fault != Fault::kDown;
    EXPECT_EQ(world.network.IsCut(2, 1) || world.network.IsCut(1, 2), severed);
    const bool two_leads = world.replica(2).leads();
    EXPECT_TRUE(two_leads || world.replica(3).leads());
    // The write that was asked for.
    EXPECT_GT(world.replica(two_leads ? 2 : 3).applied(), 2u);
  }
}

TEST(Settle, ADeafLeaderIsWaitedForAsLongAsItMayLead) {
  harness::Setup setup;
  EXPECT_EQ(SettleBound(setup), 40 * 20u);
  EXPECT_EQ(SettleBound(setup, true), 40 * 20u + 20);
  setup.max_skew = 3;
  EXPECT_EQ(SettleBound(setup, true), SettleBound(setup) + 20 + 3);
}

TEST(Settle, WhatWasOnTheWayToADeafNodeIsLost) {
  World world = Led(3);
  Do(world, {"propose node=1 client=1"});
  ASSERT_GT(world.network.On(1, 3).size(), 0u);
  EXPECT_EQ(SettleOf(world, Lasts({Fault::kNone, Fault::kNone, Fault::kDeaf}))
                .settled.missing,
            "");
  EXPECT_LT(world.replica(3).View().last_index,
            world.replica(1).View().last_index);
}

// Nothing arrives.
class Losing : public Doer {
 public:
  std::optional<invariants::Violation> Apply(World& world,
                                             const Action& action) override {
    Action done = action;
    if (done.verb == Verb::kDeliver) done.verb = Verb::kDrop;
    return applier_.Apply(world, done);
  }

 private:
  Applier applier_;
};

TEST(Settle, SaysWhatIsMissingAtTheBound) {
  Losing losing;
  World world{harness::Setup()};
  const auto settled = SettleOf(world, {}, losing).settled;
  EXPECT_EQ(settled.missing, "there is no leader");
  EXPECT_EQ(settled.key, "no_leader");
  EXPECT_EQ(settled.rounds, SettleBound(harness::Setup()));
  EXPECT_EQ(settled.bound, settled.rounds);
}

// Node 3 gets one append in so many rounds, and none beyond `index_max`.
class Throttling : public Doer {
 public:
  explicit Throttling(uint64_t rounds, raft::Index index_max = raft::kUnlimited)
      : rounds_(rounds), index_max_(index_max) {}

  std::optional<invariants::Violation> Apply(World& world,
                                             const Action& action) override {
    Action done = action;
    const raft::Index last = world.member(3).View().last_index;
    if (done.verb == Verb::kTick && done.node == 1) ++passed_;
    if (done.verb == Verb::kDeliver && done.peer == 3 &&
        done.type == raft::MessageType::kApp && done.index == last &&
        last > std::min(passed_ / rounds_, index_max_)) {
      done.verb = Verb::kDrop;
    }
    return applier_.Apply(world, done);
  }

 private:
  uint64_t rounds_;
  raft::Index index_max_;
  uint64_t passed_ = 0;
  Applier applier_;
};

// Node 3 lacks 1,000 entries, and an append carries one.
invariants::Settled SettleBacklog(uint64_t link_capacity, Throttling doer) {
  harness::Setup setup;
  setup.link_capacity = link_capacity;
  setup.heartbeat_tick = 1;
  setup.max_size_per_message = 0;
  setup.max_inflight = 4;
  World world(setup);
  Do(world, {"isolate node=3", "timeout node=1"});
  for (int i = 0; i < 1000; ++i) {
    DeliverAll(world);
    Do(world, {"propose node=1 client=1"});
  }
  return SettleOf(world, {}, doer).settled;
}

TEST(Settle, WaitsForAMemberThatCatchesUpAtTheDemandedRate) {
  const auto settled = SettleBacklog(64, Throttling(2));
  EXPECT_EQ(settled.missing, "");
  EXPECT_GT(settled.rounds, 2 * settled.bound);
}

TEST(Settle, AcceptsASlowerCatchUpOnlyOnLinksThatOverflow) {
  EXPECT_EQ(SettleBacklog(2, Throttling(5)).missing, "");
  for (const auto& settled :
       {SettleBacklog(64, Throttling(5)), SettleBacklog(2, Throttling(10))}) {
    EXPECT_EQ(settled.key, "member_behind");
    EXPECT_EQ(settled.rounds, settled.bound);
  }
}

TEST(Settle, ReportsACatchUpThatStopsAfterTheBound) {
  const auto settled = SettleBacklog(64, Throttling(2, /*index_max=*/900));
  EXPECT_EQ(settled.key, "member_behind");
  EXPECT_GT(settled.rounds, settled.bound);
}

TEST(Settle, BesideFrayedNodesItIsCommitsThatAreDemanded) {
  Losing losing;
  World world = Led(3);
  Do(world, {"cut node=2 peer=1", "cut node=1 peer=3"});
  const SettleOption frayed = Lasts({Fault::kFrayed});
  EXPECT_EQ(SettleOf(world, frayed, losing).settled.missing,
            "no entry after index 2 is committed");
}

// A leader that is left with one of four others, and slow or without a disk.
TEST(Settle, SlowNodesRestAndStalledDisksSyncNothing) {
  for (const Fault fault : {Fault::kSlow, Fault::kStalled}) {
    harness::Setup setup = Led(5).setup();
    setup.drive = static_cast<uint64_t>(Drive::kAsync);
    World world(setup);
    Do(world, {"settle"});
    raft::NodeId leader = 1;
    while (!world.replica(leader).leads()) ++leader;
    for (raft::NodeId id = 1; id <= 5; ++id) {
      if (id != leader && id != leader % 5 + 1) world.network.Cut(leader, id);
    }
    SettleOption option{.settling = Settling::kLasting};
    option.faults[leader - 1] = fault;
    uint64_t rounds = 0;
    uint64_t done = 0;  // By the leader, with what it hears.
    const auto each = [&](const World&, const Action& action) {
      if (action.verb == Verb::kTick && action.node == 1) ++rounds;
      const bool hears = action.verb == Verb::kDeliver && action.peer == leader;
      if (!hears && !(IsWork(action.verb) && action.node == leader)) return;
      ++done;
      if (fault == Fault::kSlow) {
        EXPECT_EQ(rounds % kRoundsOfASlowNode, 0u);
      } else {
        EXPECT_NE(action.verb, Verb::kSync);
      }
    };
    Applier applier;
    const auto settled = Settle(world, option, applier, {.each = each}).settled;
    EXPECT_EQ(settled.missing, "");
    EXPECT_GT(rounds, kRoundsOfASlowNode);
    EXPECT_GT(done, 0u);
  }
}

// Nobody hears that the leadership is to be handed over.
class Stubborn : public Doer {
 public:
  std::optional<invariants::Violation> Apply(World& world,
                                             const Action& action) override {
    if (action.verb != Verb::kTransfer) return applier_.Apply(world, action);
    ++asked;
    return std::nullopt;
  }
  int asked = 0;

 private:
  Applier applier_;
};

TEST(Settle, AHandoverThatNothingHindersHasFiveTries) {
  Stubborn stubborn;
  World world = Led(3);
  const auto settled = SettleOf(world, {}, stubborn).settled;
  EXPECT_EQ(settled.missing,
            "leader 1 has not transferred leadership to node 3");
  EXPECT_EQ(stubborn.asked, 6);
  EXPECT_LT(settled.rounds, 60u);
}

// Every message that arrives is sent again: two nodes that answer each other
// for ever.
class Echoing : public Doer {
 public:
  explicit Echoing(Verb after) : after_(after) {}
  std::optional<invariants::Violation> Apply(World& world,
                                             const Action& action) override {
    echoes_ |= action.verb == after_;
    if (echoes_ && action.verb == Verb::kDeliver) {
      Action again = action;
      again.verb = Verb::kDuplicate;
      applier_.Apply(world, again);
    }
    return applier_.Apply(world, action);
  }

 private:
  Applier applier_;
  Verb after_;
  bool echoes_ = false;
};

TEST(Settle, AStormEndsThePhaseAtOnce) {
  Echoing echoing(Verb::kTick);
  World world = Led(3);
  const auto settled = SettleOf(world, {}, echoing).settled;
  EXPECT_LE(settled.rounds, 2u);
  EXPECT_EQ(settled.missing, "the nodes were still busy in round " +
                                 std::to_string(settled.rounds) +
                                 " after 100000 actions, and a new snapshot on "
                                 "leader 1 would not end that");
}

TEST(Settle, SoDoesOneOfTheHandover) {
  Echoing echoing(Verb::kTransfer);
  World world = Led(3);
  const auto settled = SettleOf(world, {}, echoing).settled;
  EXPECT_NE(settled.missing.find("still busy"), std::string::npos)
      << settled.missing;
}

TEST(Settle, AnInterruptEndsItAndNothingIsDemanded) {
  const std::atomic<bool> interrupted = true;
  Applier applier;
  World world = Led(3);
  const SettleResult result = SettleOf(world, {}, applier, &interrupted);
  EXPECT_TRUE(result.interrupted);
  EXPECT_EQ(result.settled.rounds, 0u);
  applier.interrupted = &interrupted;
  EXPECT_FALSE(applier.Apply(world, {.verb = Verb::kSettle}).has_value());
}

TEST(Settle, AnOptionThatMeansNothingIsANoOp) {
  World world = Led(3);
  const uint64_t before = world.GetFingerprint();
  Do(world, {"settle option=2", "settle option=76"});
  EXPECT_EQ(world.GetFingerprint(), before);
  EXPECT_EQ(world.record.no_ops, 2u);
}

}  // namespace
}  // namespace harness
