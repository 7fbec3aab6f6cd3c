#include "harness/action/backend/draw_setup.h"

#include <gtest/gtest.h>

#include <array>
#include <string>
#include <vector>

namespace harness {
namespace {

using Chosen = std::vector<std::string>;

TEST(DrawSetup, DrawsWhatTheAtlasCovers) {
  for (uint64_t seed = 1; seed <= 500; ++seed) {
    Random random(seed);
    const harness::Setup setup = DrawSetup(random);
    EXPECT_TRUE(Validate(setup).has_value()) << seed;
    EXPECT_TRUE(InsideAtlas(setup)) << seed;
  }
}

TEST(DrawSetup, DrawsUnusualTimesAndLinksSeldom) {
  const harness::Setup usual;
  int ticks = 0;
  int links = 0;
  int skews = 0;
  for (uint64_t seed = 1; seed <= 500; ++seed) {
    Random random(seed);
    const harness::Setup setup = DrawSetup(random);
    ticks += setup.election_tick != usual.election_tick ? 1 : 0;
    links += setup.link_capacity != usual.link_capacity ? 1 : 0;
    skews += setup.max_skew != 0 && setup.lease_reads == 0 ? 1 : 0;
  }
  for (const int seldom : {ticks, links, skews}) {
    EXPECT_GT(seldom, 20);
    EXPECT_LT(seldom, 120);
  }
}

TEST(DrawSetup, DrawsEveryDriveAndFilesInThreeRunsOfTen) {
  std::array<int, 5> runs{};
  for (uint64_t seed = 1; seed <= 1600; ++seed) {
    Random random(seed);
    ++runs.at(DrawSetup(random).drive);
  }
  for (const int of_drive : runs) EXPECT_GT(of_drive, 60);
  EXPECT_NEAR(runs[static_cast<size_t>(Drive::kDisk)], 480, 60);
}

TEST(DrawSetup, SomeRunsHaveTheDefaultConfig) {
  const raft::Config standard;
  int found = 0;
  for (uint64_t seed = 1; seed <= 1600; ++seed) {
    const harness::Setup setup = DrawSetup(seed, {}).value();
    const raft::Config config = CoreConfigOf(setup.Of(1), 1);
    found += config.empty_repeated_probes == standard.empty_repeated_probes &&
             config.heartbeat_tick == standard.heartbeat_tick &&
             config.max_inflight_messages == standard.max_inflight_messages &&
             config.max_size_per_message == standard.max_size_per_message &&
             config.read_only_option == standard.read_only_option &&
             config.pre_vote && config.check_quorum && config.batch_appends;
  }
  EXPECT_NEAR(found, 83, 30);
}

TEST(DrawSetup, EachFieldOfTheLibraryVariesInsideTheFaultModel) {
  for (const SetupField& field : SetupFields()) {
    bool varies = false;
    for (uint64_t seed = 1; seed <= 200 && !varies; ++seed) {
      varies = DrawSetup(seed, {}).value().*field.member !=
               DrawSetup(0, {}).value().*field.member;
    }
    harness::Setup other = {.nodes = 3, .disable_conf_change_validation = 1};
    other.*field.member ^= 1;
    EXPECT_TRUE(varies || !InsideAtlas(other)) << field.name;
  }
}

TEST(DrawSetup, WhatWasDrawnGivesWayToWhatWasChosen) {
  for (const Chosen& chosen :
       std::vector<Chosen>{{"check_quorum=0"},
                           {"check_quorum=203"},
                           {"lease_reads=1"},
                           {"lease_reads=1", "spares=3"},
                           {"max_skew=0"},
                           {"max_skew=9"},
                           {"election_tick=2"},
                           {"max_inflight_bytes=50"},
                           {"max_size_per_message=500"}}) {
    for (uint64_t seed = 1; seed <= 300; ++seed) {
      Random random(seed);
      const auto setup = DrawSetup(random, chosen);
      ASSERT_TRUE(setup.has_value())
          << chosen[0] << ": " << seed << ": " << setup.error().Text();
      EXPECT_TRUE(InsideAtlas(*setup)) << chosen[0] << ": " << seed;
      for (const std::string& assignment : chosen) {
        harness::Setup again = *setup;
        ASSERT_TRUE(Set(again, assignment).has_value());
        EXPECT_EQ(again, *setup) << assignment << ": " << seed;
      }
    }
  }
}

TEST(DrawSetup, WhatWasChosenIsKeptWhereItLeavesTheAtlas) {
  Random random(1);
  const auto setup = DrawSetup(
      random, Chosen{"lease_reads=1", "max_skew=9", "lease_margin=0"});
  ASSERT_TRUE(setup.has_value());
  EXPECT_EQ(setup->lease_margin, 0u);
  EXPECT_FALSE(InsideAtlas(*setup));
}

TEST(DrawSetup, ChoicesThatDoNotGoTogetherAreRefused) {
  Random random(1);
  const auto setup =
      DrawSetup(random, Chosen{"lease_reads=1", "check_quorum=0"});
  ASSERT_FALSE(setup.has_value());
  EXPECT_EQ(setup.error().detail,
            "lease_reads needs check_quorum on all nodes");
  EXPECT_FALSE(DrawSetup(random, Chosen{"nodes=99"}).has_value());
}

TEST(DrawSetup, ChoicesThatChangeNothingDrawTheSame) {
  for (uint64_t seed = 1; seed <= 100; ++seed) {
    Random one(seed);
    Random other(seed);
    const harness::Setup drawn = DrawSetup(one);
    EXPECT_EQ(DrawSetup(other, Chosen{"nodes=" + std::to_string(drawn.nodes)}),
              drawn);
    EXPECT_EQ(one.Next(), other.Next());
  }
}

}  // namespace
}  // namespace harness
