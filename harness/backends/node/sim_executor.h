// SimExecutor: runs the workers of one raft::Node on the caller's thread.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "harness/world/random.h"
#include "raft/cluster/node/exceptions.h"
#include "raft/cluster/node/executor.h"

namespace harness::node_sim {

enum class WorkerId : uint8_t { kLoop, kAppend, kApply, kSnapshot, kRead };
inline constexpr std::array kWorkers = {WorkerId::kLoop, WorkerId::kAppend,
                                        WorkerId::kApply, WorkerId::kSnapshot,
                                        WorkerId::kRead};

// Returns the name of the worker's thread in a real node.
const char* NameOf(WorkerId worker);

// A task runs only inside Run, or while Stop or a destructor waits for its
// worker. Time passes only inside Advance. Outlives its queues and its timer.
class SimExecutor final : public raft::Executor {
 public:
  explicit SimExecutor(uint64_t seed) : random_(seed) {}

  // REQUIRES: `name` is that of a WorkerId without a queue.
  std::unique_ptr<raft::TaskQueue> NewQueue(
      const char* name, std::function<void()> after_round,
      raft::OnException on_exception) override;
  // REQUIRES: there is no other timer.
  std::unique_ptr<raft::PeriodicTimer> NewTimer(
      std::chrono::milliseconds interval, std::function<void()> fire) override;
  std::chrono::nanoseconds Now() override { return now_; }
  uint64_t Random() override { return random_.Next(); }
  // Calls the function of `on_wait`. REQUIRES: there is one.
  void RunUntil(const std::function<bool()>& done) override { on_wait(done); }

  // Makes `done` true for a caller that blocks, or throws.
  std::function<void(const std::function<bool()>& done)> on_wait;

  size_t queued(WorkerId worker) const;
  // How many rounds `worker` has run.
  uint64_t rounds(WorkerId worker) const {
    return rounds_[static_cast<size_t>(worker)];
  }
  // How many tasks `worker` has taken from its queue.
  uint64_t taken(WorkerId worker) const {
    return taken_[static_cast<size_t>(worker)];
  }
  // The round that a worker is in, or has ended last. Tasks are numbered from 1
  // on, as `taken` counts them.
  struct Round {
    bool is_open = false;
    uint64_t first = 0;    // The number of its first task.
    uint64_t running = 0;  // That of its current task; 0 after the last.
  };
  const Round& round(WorkerId worker) const {
    return last_rounds_[static_cast<size_t>(worker)];
  }
  // True if another worker has interrupted its round.
  bool IsSuspended(WorkerId worker) const {
    return round(worker).is_open && current_ != worker;
  }
  // Runs one round of at most `tasks_max` tasks. Does nothing without a task.
  void Run(WorkerId worker, size_t tasks_max = SIZE_MAX);
  void Advance(std::chrono::nanoseconds time) { now_ += time; }
  // Fires the timer once if its interval has passed. Returns true if it did.
  bool FireTimer();
  // A crash: drops all tasks, and those that are posted later.
  void Abandon();

  // The worker whose task is running, if any.
  std::optional<WorkerId> current() const { return current_; }
  // Calls `function` as if it were a task of `worker`.
  template <typename Function>
  void RunAs(WorkerId worker, const Function& function) {
    const auto outer = std::exchange(current_, worker);
    try {
      function();
    } catch (...) {
      current_ = outer;
      throw;
    }
    current_ = outer;
  }
  // Counts a round of a worker that has no queue.
  void CountRound(WorkerId worker) { ++rounds_[static_cast<size_t>(worker)]; }
  // Returns and forgets the text of the first exception that a task threw.
  std::string TakeException() { return std::exchange(exception_, {}); }

 private:
  class Queue;
  class Timer;

  harness::Random random_;
  std::chrono::nanoseconds now_{0};
  std::array<Queue*, kWorkers.size()> queues_ = {};
  std::array<uint64_t, kWorkers.size()> rounds_ = {};
  std::array<uint64_t, kWorkers.size()> taken_ = {};
  std::array<Round, kWorkers.size()> last_rounds_ = {};
  Timer* timer_ = nullptr;
  std::optional<WorkerId> current_;
  std::string exception_;
  bool abandoned_ = false;
};

}  // namespace harness::node_sim
