// Threads: the workers and timers of one process, in virtual time.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/backends/server/os/event_queue.h"
#include "harness/world/random.h"
#include "raft/cluster/node/executor.h"
#include "raft/types.h"

namespace harness::server_sim {

// A round of tasks takes no time, and starts after its worker's latency.
// Outlives its queues and timers.
class Threads final : public raft::Executor {
 public:
  class Queue;

  // `on_exception` receives all that a task throws. `member` owns what the
  // tasks allocate.
  Threads(EventQueue& clock, uint64_t seed, raft::OnException on_exception,
          raft::NodeId member = raft::kNone)
      : clock_(clock),
        random_(seed),
        on_exception_(std::move(on_exception)),
        member_(member) {}

  std::unique_ptr<raft::TaskQueue> NewQueue(
      const char* name, std::function<void()> after_round,
      raft::OnException on_exception) override;
  std::unique_ptr<raft::PeriodicTimer> NewTimer(
      std::chrono::milliseconds interval, std::function<void()> fire) override;
  std::chrono::nanoseconds Now() override {
    return std::chrono::microseconds(clock_.now());
  }
  uint64_t Random() override { return random_.Next(); }
  // Time stands still meanwhile, unless `pass_time` is set. Panics if no worker
  // can make `done` true.
  void RunUntil(const std::function<bool()>& done) override;
  // Lets time pass while the main thread waits for a timer. Returns false once
  // it has waited for too long. Set it only outside of events.
  std::function<bool()> pass_time;

  // Each later round of the worker `name` takes between half of `latency` and
  // all of it.
  void SetLatency(std::string_view name, Micros latency);
  // The highest latency, or the time until a round that is due later still.
  Micros LongestRound() const;
  // Runs workers until none has a task.
  void Drain();
  // Each timer of the process holds a copy while it exists.
  const std::shared_ptr<void>& timer_token() const { return timer_token_; }

 private:
  bool RunEarliest();

  EventQueue& clock_;
  harness::Random random_;
  const raft::OnException on_exception_;
  const raft::NodeId member_;
  const std::shared_ptr<void> timer_token_ = std::make_shared<char>();
  std::vector<Queue*> queues_;
  const Queue* current_ = nullptr;
};

class Threads::Queue final : public raft::TaskQueue {
 public:
  explicit Queue(
      Threads& threads, std::string_view name = "",
      std::function<void()> after_round = [] {},
      raft::OnException on_exception = nullptr);
  ~Queue() override { std::erase(threads_.queues_, this); }

  bool Post(Task task) override;
  void SetAlarm(std::chrono::microseconds delay, Task task) override;
  void Close() override { closed_ = true; }
  bool IsClosed() override { return closed_; }
  bool EndsBefore(std::chrono::steady_clock::time_point deadline) override;
  // Runs the queued tasks. REQUIRES: none of them is running.
  void Join() override { Run(tasks_.size()); }
  bool IsThisThread() const override { return threads_.current_ == this; }

 private:
  friend class Threads;
  static constexpr Micros kWakeUpLatency = 60;

  void Schedule();
  void Run(size_t count);

  Threads& threads_;
  const std::string_view name_;
  const std::function<void()> after_round_;
  const raft::OnException on_exception_;
  harness::Random random_;
  Micros latency_ = kWakeUpLatency;
  std::deque<Task> tasks_;
  size_t batch_ = 0;  // The most tasks of the next round.
  bool closed_ = false;
  bool running_ = false;
  Task alarm_task_;
  Alarm alarm_{threads_.clock_,
               [this] { Post(std::exchange(alarm_task_, nullptr)); }};
  Alarm round_{threads_.clock_,
               [this] { Run(std::min(batch_, tasks_.size())); }};
};

}  // namespace harness::server_sim
