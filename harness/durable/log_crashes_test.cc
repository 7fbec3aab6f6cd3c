#include "harness/durable/log_crashes.h"

#include <gtest/gtest.h>

#include <cstdio>
#include <optional>
#include <string>
#include <vector>

#include "harness/durable/crash_states.h"
#include "harness/durable/log_steps.h"
#include "raft/durable/wal/log.h"

namespace harness {
namespace {

using enum LogStepKind;

raft::wal::LogOptions OptionsOf(uint64_t segment_bytes, bool preallocate) {
  return {.segment_bytes = segment_bytes,
          .preallocate = preallocate,
          .number = 0x0123456789abcdef};
}

// Saves, writes and overwrites of all sizes: frames begin and end everywhere in
// sectors.
std::vector<LogStep> AllSizes() {
  std::vector<LogStep> steps;
  for (const LogStep& step : AllLogSteps()) {
    if (step.kind == kSave || step.kind == kWrite ||
        (step.kind == kOverwrite && !step.zeros)) {
      steps.push_back(step);
    }
  }
  return steps;
}

std::vector<LogStep> AllKinds() {
  return {{kSave, 480},     {kWrite, 600, true}, {kCommit},
          {kVote},          {kOverwrite, 40},    {kSnapshot},
          {kInstall},       {kConflict},         {kCompact},
          {kSync}};
}

TEST(LogCrashes, PairsOfAllSizes) {
  LogCrashes crashes(OptionsOf(2048, true), 200);
  EXPECT_EQ(crashes.Explore(AllSizes(), 2), std::nullopt);
  std::printf("%s\n", TextOf(crashes.counts()).c_str());
  EXPECT_GT(crashes.counts().torn, 0);
  EXPECT_GT(crashes.counts().holes, 0);
  EXPECT_GT(crashes.counts().edges, 0);
  EXPECT_GT(crashes.counts().cuts, 0);
  EXPECT_GT(crashes.counts().recoveries, 0);
  EXPECT_GT(crashes.counts().recoveries_twice, 0);
  EXPECT_GT(crashes.counts().reused, 0);
}

TEST(LogCrashes, PairsOfAllKindsWithSegmentsThatAreSoonFull) {
  for (const bool preallocate : {true, false}) {
    LogCrashes crashes(OptionsOf(700, preallocate), 50);
    EXPECT_EQ(crashes.Explore(AllKinds(), 2), std::nullopt);
    std::printf("%s\n", TextOf(crashes.counts()).c_str());
    EXPECT_GT(crashes.counts().cuts, 0);
    EXPECT_GT(crashes.counts().recoveries, 0);
  }
}

// Opening the file `synced` syncs the directory, which would hide a missing
// sync in the recovery.
TEST(LogCrashes, PairsWithoutTheSyncedFile) {
  raft::wal::LogOptions options = OptionsOf(700, true);
  options.detects_lost_tail = false;
  LogCrashes crashes(options, /*recovery_every=*/1);
  const std::vector<LogStep> steps = {{kSave, 480}};
  EXPECT_EQ(crashes.Explore(steps, 2), std::nullopt);
  EXPECT_GT(crashes.counts().cuts, 0);
  EXPECT_GT(crashes.counts().recoveries, 0);
}

TEST(LogCrashes, TriplesOfAllKinds) {
  LogCrashes crashes(OptionsOf(1024, true), 500);
  EXPECT_EQ(crashes.Explore(AllKinds(), 3), std::nullopt);
  std::printf("%s\n", TextOf(crashes.counts()).c_str());
  EXPECT_GT(crashes.counts().holes, 0);
  EXPECT_GT(crashes.counts().cuts, 0);
}

// Of a save that is written in pieces a crash may leave some, and other sectors
// of the next ones.
TEST(LogCrashes, PairsOfSavesInPieces) {
  for (const uint64_t write_bytes : {0, 400}) {
    raft::wal::LogOptions options = OptionsOf(1500, true);
    options.write_bytes = write_bytes;
    LogCrashes crashes(options, 100);
    const std::vector<LogStep> steps = {
        {kSaveThree, 40}, {kSaveThree, 300}, {kWrite, 480}, {kOverwrite, 40}};
    EXPECT_EQ(crashes.Explore(steps, 2), std::nullopt);
    std::printf("%s\n", TextOf(crashes.counts()).c_str());
    EXPECT_GT(crashes.counts().holes, 0);
    EXPECT_GT(crashes.counts().cuts, 0);
  }
}

// As etcd's: where an ordered file system keeps a prefix of what was written,
// all tears can be told from damage; elsewhere some are refused.
TEST(LogCrashes, ALogWithoutMarksNeedsADiskThatKeepsTheOrder) {
  raft::wal::LogOptions options = OptionsOf(1024, true);
  options.marks = false;
  LogCrashes ordered(options, 50, Survivors::kAll);
  EXPECT_EQ(ordered.Explore(AllKinds(), 2), std::nullopt);
  EXPECT_GT(ordered.counts().torn, 0);
  LogCrashes any(options, 50);
  const std::optional<std::string> wrong = any.Explore(AllKinds(), 2);
  ASSERT_NE(wrong, std::nullopt);
  EXPECT_NE(wrong->find("recovery failed:"), std::string::npos) << *wrong;
}

// A first long value leaves room for many of the others in one sector, so that
// the versions of a sector between two syncs are many.
TEST(LogCrashes, ManyWritesBetweenTwoSyncs) {
  LogCrashes crashes(OptionsOf(4096, true), 100);
  const std::vector<LogStep> steps = {
      {kWrite, 0}, {kWrite, 40, true}, {kCommit}, {kWrite, 600}, {kSync}};
  EXPECT_EQ(crashes.Follow(steps), std::nullopt);
  std::printf("%s\n", TextOf(crashes.counts()).c_str());
  EXPECT_GT(crashes.counts().torn, 0);
}

// For every number of bytes that the disk still takes, a save and a cut.
TEST(LogCrashes, AFullDiskLosesNothing) {
  LogCrashes crashes(OptionsOf(1200, false), 200);
  const std::vector<LogStep> steps = {{kSave, 40}, {kSave, 600}};
  EXPECT_EQ(crashes.FillUp(steps), std::nullopt);
  const std::vector<LogStep> cut = {{kSave, 480}, {kSave, 480}};
  EXPECT_EQ(crashes.FillUp(cut), std::nullopt);
  std::printf("%s\n", TextOf(crashes.counts()).c_str());
  EXPECT_GT(crashes.counts().cut_short, 1000);
}

}  // namespace
}  // namespace harness
