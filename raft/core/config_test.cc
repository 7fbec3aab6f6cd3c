#include "raft/core/config.h"

#include <gtest/gtest.h>

#include <string>

namespace raft {
namespace {

Config ConfigOf(ReadOnlyOption reads, bool check_quorum) {
  Config config;
  config.id = 1;
  config.read_only_option = reads;
  config.check_quorum = check_quorum;
  return config;
}

std::string RefusalOf(const Config& config) {
  const auto validated = Validated(config);
  return validated ? "" : std::string(validated.error().Text());
}

// A leader that nobody hears and that never asks would keep its lease for ever.
TEST(Config, ReadsByLeaseNeedCheckQuorum) {
  using enum ReadOnlyOption;
  EXPECT_EQ(RefusalOf(ConfigOf(kLeaseBased, false)).substr(0, 27),
            "CheckQuorum must be enabled");
  EXPECT_EQ(RefusalOf(ConfigOf(kLeaseBased, true)), "");
  EXPECT_EQ(RefusalOf(ConfigOf(kSafe, false)), "");
  EXPECT_EQ(RefusalOf(ConfigOf(kSafe, true)), "");
}

TEST(Config, WhatIsRecommendedIsTaken) {
  EXPECT_EQ(RefusalOf(Config::Recommended(1)), "");
  EXPECT_EQ(RefusalOf(Config::Recommended(kNone)), "cannot use none as id");
}

// Whoever mends one thing should not have to try again to hear of the next.
// The reference stops at the first, so scripts compare how the text begins.
TEST(Config, ARefusalNamesAllThatIsWrongAndTheReferencesFirstErrorFirst) {
  EXPECT_EQ(RefusalOf({.election_tick = 0,
                       .heartbeat_tick = 0,
                       .max_inflight_messages = 0}),
            "cannot use none as id; heartbeat tick must be greater than 0; "
            "election tick must be greater than heartbeat tick; "
            "max inflight messages must be greater than 0");
  Config config = Config::Recommended(kLocalAppendThread);
  config.jitter = nullptr;
  config.max_inflight_bytes = 1;
  config.read_only_option = ReadOnlyOption::kLeaseBased;
  config.check_quorum = false;
  EXPECT_EQ(RefusalOf(config),
            "cannot use local target as id; jitter cannot be null; "
            "max inflight bytes must be >= max message size; "
            "CheckQuorum must be enabled when ReadOnlyOption is "
            "ReadOnlyLeaseBased");
}

TEST(Config, APlainOneHasTheSafeValues) {
  const Config config;
  EXPECT_EQ(config.election_tick, 10U);
  EXPECT_EQ(config.max_size_per_message, 1U << 20U);
  EXPECT_EQ(config.max_uncommitted_entries_size, 1U << 30U);
  EXPECT_TRUE(config.pre_vote);
  EXPECT_TRUE(config.check_quorum);
  EXPECT_TRUE(config.step_down_on_removal);
  EXPECT_TRUE(config.empty_repeated_probes);
  EXPECT_EQ(config.lease_margin, 2U);
  EXPECT_EQ(RefusalOf({.id = 1}), "");
}

}  // namespace
}  // namespace raft
