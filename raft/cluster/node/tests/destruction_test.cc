// A log's threads may post to the node's loop until the log is destroyed.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string_view>
#include <utility>

#include "raft/cluster/node/executor.h"
#include "raft/cluster/node/memory_log.h"
#include "raft/cluster/node/node.h"
#include "raft/cluster/node/testing/cluster.h"
#include "raft/cluster/node/testing/list_machine.h"
#include "raft/cluster/node/testing/network.h"

namespace raft {
namespace {

class LoopWatch : public Executor {
 public:
  bool loop_exists() const { return token_.use_count() > 1; }

  std::unique_ptr<TaskQueue> NewQueue(const char* name,
                                      std::function<void()> after_round,
                                      OnException on_exception) override {
    if (std::string_view(name) == kLoopWorker) {
      after_round = [token = token_, after_round] { after_round(); };
    }
    return ThreadExecutor().NewQueue(name, std::move(after_round),
                                     std::move(on_exception));
  }
  std::unique_ptr<PeriodicTimer> NewTimer(std::chrono::milliseconds interval,
                                          std::function<void()> fire) override {
    return ThreadExecutor().NewTimer(interval, std::move(fire));
  }
  std::chrono::nanoseconds Now() override { return ThreadExecutor().Now(); }
  uint64_t Random() override { return ThreadExecutor().Random(); }

 private:
  std::shared_ptr<int> token_ =
      std::make_shared<int>();  // The loop has a copy.
};

class LogThatNeedsTheLoop : public MemoryLog {
 public:
  explicit LogThatNeedsTheLoop(const LoopWatch& watch) : watch_(watch) {}
  ~LogThatNeedsTheLoop() override { EXPECT_TRUE(watch_.loop_exists()); }

 private:
  const LoopWatch& watch_;
};

TEST(Destruction, TheLoopOutlivesTheLog) {
  LoopWatch watch;
  TestNetwork network;
  const auto transport = network.Connect(1);
  ListMachine machine;
  NodeOptions options = TestOptions(1, 1);
  options.identity = IdentityMode::kOff;
  options.executor = &watch;
  auto node = Node::Start(options, std::make_unique<LogThatNeedsTheLoop>(watch),
                          *transport, machine);
  ASSERT_TRUE(node.has_value());
  node->reset();
  EXPECT_FALSE(watch.loop_exists());
}

}  // namespace
}  // namespace raft
