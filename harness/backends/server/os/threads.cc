#include "harness/backends/server/os/threads.h"

#include "harness/world/heap_owner.h"
#include "raft/base/check.h"

namespace harness::server_sim {
namespace {

class VirtualPulse final : public raft::PeriodicTimer {
 public:
  VirtualPulse(EventQueue& clock, Micros interval, std::function<void()> fire,
               std::shared_ptr<void> token)
      : token_(std::move(token)),
        alarm_(clock, [this, &clock, interval, fire = std::move(fire)] {
          alarm_.Set(clock.now() + interval);
          fire();
        }) {
    alarm_.Set(clock.now() + interval);
  }

 private:
  const std::shared_ptr<void> token_;
  Alarm alarm_;
};

}  // namespace

std::unique_ptr<raft::TaskQueue> Threads::NewQueue(
    const char* name, std::function<void()> after_round,
    raft::OnException on_exception) {
  return std::make_unique<Queue>(*this, name == nullptr ? "" : name,
                                 std::move(after_round),
                                 std::move(on_exception));
}

// A real timer wakes up a little late.
std::unique_ptr<raft::PeriodicTimer> Threads::NewTimer(
    std::chrono::milliseconds interval, std::function<void()> fire) {
  return std::make_unique<VirtualPulse>(
      clock_, MicrosOf(interval) + Queue::kWakeUpLatency, std::move(fire),
      timer_token_);
}

bool Threads::RunEarliest() {
  Queue* earliest = nullptr;
  for (Queue* const queue : queues_) {
    if (queue->running_ || queue->tasks_.empty()) continue;
    if (earliest == nullptr || queue->round_.due() < earliest->round_.due())
      earliest = queue;
  }
  if (earliest != nullptr) earliest->Join();
  return earliest != nullptr;
}

// `done` may itself run the workers, so one idle turn proves nothing.
void Threads::RunUntil(const std::function<bool()>& done) {
  constexpr int kIdleTurnsMax = 1000;
  constexpr int kIdleTurnsPerPause = 10;
  // A wait within this one is for a worker.
  std::function<bool()> pass = std::exchange(pass_time, nullptr);
  for (int idle = 0; !done(); idle = RunEarliest() ? 0 : idle + 1) {
    if (idle == kIdleTurnsPerPause && pass != nullptr && pass()) idle = 0;
    RAFT_CHECK(idle < kIdleTurnsMax,
               "a thread waits for a result, but no worker has a task");
  }
  pass_time = std::move(pass);
}

void Threads::Drain() {
  while (RunEarliest()) {
  }
}

void Threads::SetLatency(std::string_view name, Micros latency) {
  for (Queue* const queue : queues_) {
    if (queue->name_ == name)
      queue->latency_ = std::max(latency, Queue::kWakeUpLatency);
  }
}

Micros Threads::LongestRound() const {
  Micros longest = 0;
  for (const Queue* const queue : queues_) {
    const Micros due = queue->round_.due();
    const Micros left = due == kNever ? 0 : due - std::min(due, clock_.now());
    longest = std::max({longest, queue->latency_, left});
  }
  return longest;
}

Threads::Queue::Queue(Threads& threads, std::string_view name,
                      std::function<void()> after_round,
                      raft::OnException on_exception)
    : threads_(threads),
      name_(name),
      after_round_(std::move(after_round)),
      on_exception_(
          [&threads, own = std::move(on_exception)](const raft::Error& error) {
            threads.on_exception_(error);
            if (own != nullptr) own(error);
          }),
      random_(threads.Random()) {
  threads.queues_.push_back(this);
}

bool Threads::Queue::Post(Task task) {
  if (closed_) return false;
  tasks_.push_back(std::move(task));
  if (!running_ && tasks_.size() == 1) Schedule();
  return true;
}

void Threads::Queue::SetAlarm(std::chrono::microseconds delay, Task task) {
  alarm_task_ = std::move(task);
  alarm_.Set(threads_.clock_.now() + MicrosOf(delay));
}

bool Threads::Queue::EndsBefore(
    std::chrono::steady_clock::time_point /*deadline*/) {
  Join();
  return closed_;
}

// A task that arrives during an fsync waits for the next one.
void Threads::Queue::Schedule() {
  if (tasks_.empty()) return round_.Set(kNever);
  batch_ = latency_ > kWakeUpLatency ? tasks_.size() : SIZE_MAX;
  round_.Set(threads_.clock_.now() + latency_ - random_.Below(latency_ / 2));
}

void Threads::Queue::Run(size_t count) {
  RAFT_CHECK(!running_, "two threads wait for each other");
  if (count == 0) return;
  threads_.clock_.CountWork();
  running_ = true;
  const HeapOwner owner(threads_.member_, name_.empty() ? "HTTP" : name_);
  const Queue* const outer = std::exchange(threads_.current_, this);
  for (; count > 0; --count) {
    Task task = std::move(tasks_.front());
    tasks_.pop_front();
    raft::CatchInto(on_exception_, task);
  }
  raft::CatchInto(on_exception_, after_round_);
  threads_.current_ = outer;
  running_ = false;
  Schedule();
}

}  // namespace harness::server_sim
