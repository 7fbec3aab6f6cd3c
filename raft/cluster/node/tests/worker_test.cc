#include "raft/cluster/node/worker.h"

#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <thread>

namespace raft {
namespace {

TEST(Worker, JoinWaitsForTheLastTask) {
  std::atomic<bool> done = false;
  Worker worker;
  ASSERT_TRUE(worker.Post([&] {
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
    done = true;
  }));
  worker.Close();
  worker.Join();
  EXPECT_TRUE(done);
}

}  // namespace
}  // namespace raft
