#include "raft/example/kv_server/server/await_stop.h"

#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <future>
#include <memory>
#include <string>
#include <string_view>

#include "raft/cluster/node/memory_log.h"
#include "raft/cluster/state_machine.h"
#include "raft/core/config.h"
#include "raft/transport/exchange.h"

namespace kv {
namespace {

// Its first snapshot lasts until the second warning about it.
class SlowSnapshot : public raft::StateMachine, public raft::Logger {
 public:
  raft::Result<std::string> Apply(const raft::Entry& /*entry*/) override {
    return "";
  }
  raft::Result<std::string> Changed(
      const raft::Entry& /*entry*/,
      const raft::MembershipChange& /*change*/) override {
    return "";
  }
  std::string Query(std::string_view /*query*/) override { return ""; }
  raft::Result<void> Restore(const raft::Snapshot& /*snapshot*/) override {
    return {};
  }
  Picture TakePicture() override {
    return [this] {
      if (!has_begun_.exchange(true)) {
        begun_.set_value();
        released_.get_future().wait();
      }
      return std::string();
    };
  }

  [[nodiscard]] bool Wants(raft::LogLevel /*level*/) const override {
    return true;
  }
  void Write(raft::LogLevel /*level*/, std::string_view line) override {
    if (line.contains("the snapshot thread") && ++warnings_ == 2) {
      released_.set_value();
    }
  }

  void AwaitSnapshot() { begun_.get_future().wait(); }

 private:
  std::atomic<bool> has_begun_ = false;
  std::promise<void> begun_;
  std::promise<void> released_;
  int warnings_ = 0;
};

TEST(AwaitStop, OutlastsASlowSnapshot) {
  raft::Exchange exchange;
  raft::Exchange::Line transport(exchange, 1);
  SlowSnapshot machine;
  raft::NodeOptions options;
  options.config = raft::Config::Recommended(1);
  options.founders = {{.id = 1, .context = {}}};
  options.tick = std::chrono::milliseconds(2);
  options.snapshot_every = 1;
  options.stop_timeout = std::chrono::milliseconds(20);
  const auto node =
      raft::Node::Start(options, std::make_unique<raft::MemoryLog>(), transport,
                        machine)
          .value();
  machine.AwaitSnapshot();
  EXPECT_TRUE(AwaitStop(*node, options.stop_timeout, machine));
}

}  // namespace
}  // namespace kv
