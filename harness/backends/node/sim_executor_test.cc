#include "harness/backends/node/sim_executor.h"

#include <gtest/gtest.h>

#include <chrono>
#include <memory>
#include <stdexcept>
#include <string>

#include "raft/base/check.h"
#include "raft/base/error.h"
#include "raft/cluster/node/executor.h"
#include "raft/cluster/node/worker.h"

namespace harness::node_sim {
namespace {

using std::chrono::milliseconds;

class SimExecutorTest : public testing::Test {
 protected:
  void Post(char letter) {
    loop_.Post([this, letter] { log_ += letter; });
  }

  SimExecutor executor_{1};
  std::string log_;
  raft::Worker loop_{executor_, raft::kLoopWorker, [this] { log_ += '|'; },
                     [this](const raft::Error&) { log_ += '!'; }};
};

TEST_F(SimExecutorTest, ARoundRunsAPrefixOfTheQueue) {
  for (const char letter : {'a', 'b', 'c'}) Post(letter);
  EXPECT_EQ(log_, "");
  executor_.Run(WorkerId::kLoop, 1);
  executor_.Run(WorkerId::kLoop);
  executor_.Run(WorkerId::kLoop);
  EXPECT_EQ(log_, "a|bc|");
}

TEST_F(SimExecutorTest, ATaskPostedInARoundWaitsForTheNextOne) {
  loop_.Post([this] {
    EXPECT_TRUE(loop_.IsThisThread());
    Post('b');
  });
  executor_.Run(WorkerId::kLoop);
  EXPECT_EQ(log_, "|");
  EXPECT_EQ(executor_.queued(WorkerId::kLoop), 1);
  EXPECT_FALSE(loop_.IsThisThread());
}

TEST_F(SimExecutorTest, WaitingForAClosedWorkerRunsItsTasks) {
  Post('a');
  loop_.Close();
  Post('b');
  EXPECT_TRUE(loop_.EndsBefore({}));
  EXPECT_EQ(log_, "a|");
}

TEST_F(SimExecutorTest, ACrashDestroysTasksWithoutRunningThem) {
  const auto held = std::make_shared<int>();
  loop_.Post([this, held] { log_ += 'a'; });
  executor_.Abandon();
  Post('b');
  loop_.Join();
  EXPECT_EQ(log_, "");
  EXPECT_EQ(held.use_count(), 1);
}

TEST_F(SimExecutorTest, AnExceptionReachesTheHandlerAndTheSimulator) {
  loop_.Post([] { throw std::runtime_error("boom"); });
  Post('a');
  executor_.Run(WorkerId::kLoop);
  EXPECT_EQ(log_, "!a|");
  EXPECT_EQ(executor_.TakeException(), "uncaught exception: boom");
}

TEST_F(SimExecutorTest, TheTimerFiresOnceAfterAPause) {
  const auto timer = executor_.NewTimer(milliseconds(10), [&] { log_ += 't'; });
  executor_.Advance(milliseconds(9));
  EXPECT_FALSE(executor_.FireTimer());
  executor_.Advance(milliseconds(100));
  EXPECT_TRUE(executor_.FireTimer());
  EXPECT_FALSE(executor_.FireTimer());
  EXPECT_EQ(log_, "t");
}

TEST_F(SimExecutorTest, AnUnknownWorkerIsRefused) {
  EXPECT_THROW(executor_.NewQueue("raft-new", [] {}, nullptr), raft::Panic);
}

}  // namespace
}  // namespace harness::node_sim
