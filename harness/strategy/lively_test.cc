// Tests of the parts of the strategy `lively`.

#include <gtest/gtest.h>

#include <cstdint>
#include <memory>

#include "harness/action/apply.h"
#include "harness/action/backend/draw_setup.h"
#include "harness/strategy/node_masks.h"
#include "harness/strategy/provoked.h"
#include "harness/strategy/revived.h"

namespace harness {
namespace {

// Crashes and isolates the nodes in turn, so that nothing can commit.
class OnlyFaults final : public Strategy {
 public:
  explicit OnlyFaults(uint64_t& calls) : calls_(calls) {}
  Action Next(const World& world) override {
    ++calls_;
    return {.verb = calls_ % 2 == 0 ? Verb::kCrash : Verb::kIsolate,
            .node = 1 + (calls_ / 2 % world.setup().total())};
  }

 private:
  uint64_t& calls_;
};

TEST(Revived, CommitsInAnyClusterAndThenResumesTheFaults) {
  constexpr uint64_t kRuns = 100;
  uint64_t committing = 0;
  for (uint64_t seed = 1; seed <= kRuns; ++seed) {
    Random random(seed);
    World world(DrawSetup(random));
    Applier applier;
    uint64_t faults = 0;
    Revived revived(std::make_unique<OnlyFaults>(faults), random);
    bool has_committed = false;
    for (int step = 0; step < 2000; ++step) {
      const uint64_t faults_before = faults;
      const uint64_t commit = world.record.highest_commit;
      ASSERT_FALSE(applier.Apply(world, revived.Next(world)).has_value());
      if (has_committed) {
        ASSERT_EQ(faults, faults_before + 1) << seed;
      }
      has_committed = commit > 0 && world.record.highest_commit > commit;
    }
    committing += world.record.highest_commit >= 4 ? 1 : 0;
  }
  EXPECT_GE(committing, kRuns * 8 / 10);
}

class OnlyReady final : public Strategy {
 public:
  Action Next(const World& /*world*/) override { return kAction; }
  static constexpr Action kAction = {.verb = Verb::kReady, .node = 1};
};

TEST(Provoked, InsertsActionsOnlyUnderALeader) {
  World world({.nodes = 1});
  Provoked provoked(world.setup(), std::make_unique<OnlyReady>(), Random(1));
  const auto count_inserted = [&] {
    int inserted = 0;
    for (int i = 0; i < 800; ++i) {
      inserted += provoked.Next(world) != OnlyReady::kAction ? 1 : 0;
    }
    return inserted;
  };
  EXPECT_EQ(count_inserted(), 0);
  Applier().Apply(world, {.verb = Verb::kTimeout, .node = 1});
  ASSERT_EQ(NewestLeader(world), 1U);
  EXPECT_NEAR(count_inserted(), 75, 45);
}

}  // namespace
}  // namespace harness
