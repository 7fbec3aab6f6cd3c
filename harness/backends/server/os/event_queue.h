// EventQueue: the virtual clock, and the tasks that wait for it.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <vector>

#include "raft/base/move_only_function.h"

namespace harness::server_sim {

using Micros = uint64_t;
inline constexpr Micros kMillisecond = 1000;
inline constexpr Micros kSecond = 1000 * kMillisecond;
inline constexpr Micros kNever = UINT64_MAX;

constexpr Micros MicrosOf(std::chrono::microseconds time) {
  return time.count() < 0 ? 0 : static_cast<Micros>(time.count());
}

using Task = raft::MoveOnlyFunction<void()>;

// Tasks with the same time run in the order in which they were added.
class EventQueue {
 public:
  Micros now() const { return now_; }
  // REQUIRES: time >= now().
  void At(Micros time, Task task);
  // Runs the next task, unless it is due after `end`. Then it moves the clock
  // to `end` and returns false.
  bool RunNext(Micros end);

  // The worker rounds and delivered segments so far.
  uint64_t work() const { return work_; }
  void CountWork() { ++work_; }

 private:
  struct Event {
    Micros time = 0;
    uint64_t number = 0;
    size_t slot = 0;  // In `tasks_`.
    friend auto operator<=>(const Event&, const Event&) = default;
  };

  Micros now_ = 0;
  uint64_t added_ = 0;
  uint64_t work_ = 0;
  std::vector<Event> heap_;
  std::vector<Task> tasks_;
  std::vector<size_t> free_slots_;
};

// Calls `ring` at the time that was set last. Postponing it adds no event.
// Destroying it cancels it, also from within `ring`.
class Alarm {
 public:
  Alarm(EventQueue& clock, Task ring);
  Alarm(const Alarm&) = delete;
  Alarm& operator=(const Alarm&) = delete;

  // kNever cancels it.
  void Set(Micros time);
  Micros due() const;

 private:
  struct State;
  std::shared_ptr<State> state_;
};

}  // namespace harness::server_sim
