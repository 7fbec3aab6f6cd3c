// A node for many threads, which drives itself.
#include <gtest/gtest.h>

#include <atomic>
#include <memory>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "raft/base/error.h"
#include "raft/cluster/node/answer.h"
#include "raft/cluster/node/memory_log.h"
#include "raft/cluster/node/node.h"
#include "raft/cluster/node/node_options.h"
#include "raft/cluster/state_machine.h"
#include "raft/transport/exchange.h"
#include "raft/types.h"

namespace guide {
namespace {

// Counts commands.
class Counter : public raft::StateMachine {
 public:
  raft::Result<std::string> Apply(const raft::Entry&) override {
    return std::to_string(++count_);
  }
  raft::Result<std::string> Changed(const raft::Entry&,
                                    const raft::MembershipChange&) override {
    return std::string();
  }
  std::string Query(std::string_view) override {
    return std::to_string(count_);
  }
  Picture TakePicture() override {
    return [count = count_] { return std::to_string(count); };
  }
  raft::Result<void> Restore(const raft::Snapshot& snapshot) override {
    count_ = std::stoi(std::string(snapshot.data.view()));
    return {};
  }

 private:
  int count_ = 0;
};

TEST(Threads, ANodeAnswersCallsFromAnyThread) {
  raft::Exchange exchange;
  raft::Exchange::Line line(exchange, 1);
  Counter counter;
  raft::NodeOptions options;
  options.config = raft::Config::Recommended(1);
  options.founders = {{1, {}}};
  options.tick = std::chrono::milliseconds(5);
  const std::unique_ptr<raft::Node> node =
      raft::Node::Start(options, std::make_unique<raft::MemoryLog>(), line,
                        counter)
          .value();
  ASSERT_TRUE(node->WaitForLeader(100'000));

  std::atomic<int> applied = 0;
  std::vector<std::thread> clients;
  for (int i = 0; i < 4; ++i) {
    clients.emplace_back([&] {
      const raft::Answer answer = node->Propose(raft::Payload("x"), 1000);
      if (answer.outcome == raft::Outcome::kApplied) ++applied;
    });
  }
  for (std::thread& client : clients) client.join();

  EXPECT_EQ(applied, 4);
  EXPECT_EQ(node->Read("", 1000).value, "4");
}

}  // namespace
}  // namespace guide
