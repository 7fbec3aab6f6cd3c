// Real threads, a real clock and the smallest limits. Callers race with one
// another and with the nodes' threads, and each must keep making progress. This
// covers the races that the simulator's preemption cannot reach.
#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <deque>
#include <filesystem>
#include <functional>
#include <memory>
#include <random>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

#include "raft/base/mutex.h"
#include "raft/cluster/node/disk_log.h"
#include "raft/cluster/node/executor.h"
#include "raft/cluster/node/node.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/transport/exchange.h"
#include "raft/types.h"

namespace raft {
namespace {

constexpr NodeId kMembers = 3;
constexpr uint64_t kCallTicks = 200;
// Only a hang takes this long, also on a busy machine with a sanitizer.
constexpr std::chrono::seconds kPatience{20};

// How many calls of each kind must succeed at each member: more at night.
int Successes() {
  const char* const rounds = std::getenv("RAFT_NODE_ROUNDS");
  return rounds == nullptr ? 60 : std::stoi(rounds) / 2;
}

// Now and then lets the other threads run after an unlock.
class Pauses final : public MutexObserver {
 public:
  static void Install() {
    thread_local Pauses pauses;
    mutex_observer = &pauses;
  }
  ~Pauses() override { mutex_observer = nullptr; }

 private:
  void Locked() noexcept override {}
  void Unlocked(const char* /*owner*/) noexcept override {
    if (random_() % 16 == 0)
      std::this_thread::sleep_for(std::chrono::microseconds(100));
  }

  std::minstd_rand random_{std::random_device()()};
};

class PausingExecutor final : public Executor {
 public:
  std::unique_ptr<TaskQueue> NewQueue(const char* name,
                                      std::function<void()> after_round,
                                      OnException on_exception) override {
    return ThreadExecutor().NewQueue(
        name,
        [after_round = std::move(after_round)] {
          Pauses::Install();
          after_round();
        },
        std::move(on_exception));
  }
  std::unique_ptr<PeriodicTimer> NewTimer(std::chrono::milliseconds interval,
                                          std::function<void()> fire) override {
    return ThreadExecutor().NewTimer(interval, std::move(fire));
  }
  std::chrono::nanoseconds Now() override { return ThreadExecutor().Now(); }
  uint64_t Random() override { return ThreadExecutor().Random(); }
};

// Counts the commands.
class CountingMachine final : public StateMachine {
 public:
  Result<std::string> Apply(const Entry& /*entry*/) override {
    return std::to_string(++count_);
  }
  Result<std::string> Changed(const Entry& /*entry*/,
                              const MembershipChange& /*change*/) override {
    return "";
  }
  std::string Query(std::string_view /*query*/) override {
    return std::to_string(count_);
  }
  Picture TakePicture() override {
    return Bytes([text = Query("") + std::string(100, ' ')] { return text; });
  }
  Result<void> Restore(const Snapshot& snapshot) override {
    count_ = std::stoull(std::string(snapshot.data.view()));
    return {};
  }

 private:
  uint64_t count_ = 0;
};

struct SmallMember {
  SmallMember(Exchange& exchange, Executor& executor, const std::string& root,
              NodeId id)
      : line(exchange, id) {
    NodeOptions options = {.config = Config::Recommended(id), .founders = {}};
    for (NodeId peer = 1; peer <= kMembers; ++peer)
      options.founders.push_back({peer, {}});
    options.executor = &executor;
    options.tick = std::chrono::milliseconds(10);
    options.yields_when_sick = false;
    options.batch_delay_max = std::chrono::microseconds(id % 2 * 200);
    options.config.max_size_per_message = 0;
    options.config.max_inflight_messages = 1;
    options.calls_max = 4;
    options.messages_max = 16;
    options.batches_max = 1;
    options.result_bytes_max = 1;
    options.snapshot_every = 1;
    options.log_kept = 0;
    options.log_kept_max = 8;
    const std::string name = root + "/" + std::to_string(id);
    const durable::DiskOptions disk = {.log_directory = name + "-log",
                                       .snapshot_directory = name + "-snap",
                                       .snapshots_kept = 1,
                                       .cache_bytes = 200,
                                       .log = {.segment_bytes = 4096},
                                       .reserve_bytes = 0,
                                       .snapshot_chunk_bytes = 40};
    const auto files = [] {
      return std::make_unique<durable::PosixFileSystem>(/*syncs=*/false);
    };
    auto log = DiskLog::Open(disk, files, options.founders, executor).value();
    node = Node::Start(options, std::move(log), line, machine).value();
  }

  Exchange::Line line;
  CountingMachine machine;
  std::unique_ptr<Node> node;
};

// Each result is a count of commands, which one caller never sees fall.
void CallUntilDone(const std::string& name, const std::function<Answer()>& call,
                   std::atomic<bool>& stuck) {
  Pauses::Install();
  uint64_t last = 0;
  auto deadline = std::chrono::steady_clock::now() + kPatience;
  for (int left = Successes(); left > 0 && !stuck;) {
    const Answer answer = call();
    const auto now = std::chrono::steady_clock::now();
    if (answer.outcome == Outcome::kApplied) {
      const uint64_t count = std::stoull("0" + answer.value);
      EXPECT_GE(count, std::exchange(last, count)) << name;
      deadline = now + kPatience;
      --left;
    } else if (now > deadline) {
      stuck = true;
      ADD_FAILURE() << name << " made no progress: " << answer.detail;
    } else {
      std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }
  }
}

TEST(SmallLimits, RacingCallersAllMakeProgress) {
  const std::string root = testing::TempDir() + "/small_limits";
  std::filesystem::remove_all(root);
  std::filesystem::create_directories(root);
  Exchange exchange;
  PausingExecutor executor;
  std::deque<SmallMember> members;
  for (NodeId id = 1; id <= kMembers; ++id)
    members.emplace_back(exchange, executor, root, id);

  std::atomic<bool> stuck = false;
  std::vector<std::thread> callers;
  for (SmallMember& member : members) {
    Node& node = *member.node;
    const auto start = [&](const char* name, std::function<Answer()> call) {
      callers.emplace_back(CallUntilDone, name, std::move(call),
                           std::ref(stuck));
    };
    for (int i = 0; i < 2; ++i)
      start("Propose", [&] { return node.Propose(Payload("x"), kCallTicks); });
    start("Read", [&] { return node.Read("", kCallTicks); });
    start("ReadLocally", [&] { return node.ReadLocally("", kCallTicks); });
    start("TakeSnapshot", [&] {
      EXPECT_TRUE(node.GetStatus());
      return node.TakeSnapshot(kCallTicks);
    });
  }
  for (std::thread& caller : callers) caller.join();
  for (SmallMember& member : members) {
    EXPECT_EQ(member.node->GetGlance().stopped, false);
    EXPECT_TRUE(member.node->Stop());
  }
}

}  // namespace
}  // namespace raft
