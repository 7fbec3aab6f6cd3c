// The smallest program with a threaded node: a cluster of one, in memory.
#include <iostream>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "raft/cluster/node/memory_log.h"
#include "raft/cluster/node/node.h"
#include "raft/transport/exchange.h"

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

}  // namespace

// NOLINTNEXTLINE(bugprone-exception-escape): value() throws only after a bug.
int main() {
  Counter counter;
  raft::Exchange network;
  raft::Exchange::Line line(network, 1);
  raft::NodeOptions options;
  options.config = raft::Config::Recommended(1);
  options.founders = {{1, {}}};
  auto log = std::make_unique<raft::MemoryLog>();
  auto node = raft::Node::Start(options, std::move(log), line, counter).value();
  node->WaitForLeader(/*ticks=*/100).value();
  const raft::Answer answer = node->Propose(raft::Payload("x"), /*ticks=*/100);
  std::cout << answer.value << '\n';
  return answer.value == "1" ? 0 : 1;
}
