#include "harness/run/campaign.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <string>

#include "harness/strategy/bytes.h"

namespace harness {
namespace {

TEST(ScheduleInput, IsTheBeginningOfMostRuns) {
  const std::string folder = testing::TempDir();
  Runner runner;
  RunSpec run;
  run.steps = 900;
  run.keeps_actions = true;
  int stored = 0;
  for (run.seed = 1; run.seed <= 20; ++run.seed) {
    const raft::Result<RunResult> done = runner.Run(run);
    ASSERT_TRUE(done.has_value());
    if (!*StoreAsInput(folder, run, *done)) continue;
    ++stored;
    const std::string path = folder + "/" + std::string(done->strategy) + "-" +
                             std::to_string(run.seed);
    EXPECT_LE(std::filesystem::file_size(path), kScheduleMost);
    const raft::Result<Trace> trace = ReadTraceOrBytes(path);
    ASSERT_TRUE(trace.has_value());
    EXPECT_GT(trace->actions.size(), 100u);
  }
  EXPECT_GE(stored, 10);
}

TEST(ScheduleInput, SaysWhereItCannotBeWritten) {
  RunSpec run;
  RunResult done;
  done.setup = DecodeHeader({}).setup;
  done.strategy = "pct";
  EXPECT_EQ(StoreAsInput("/nowhere", run, done).error().code,
            raft::ErrorCode::kIo);
}

}  // namespace
}  // namespace harness
