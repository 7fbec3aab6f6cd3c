#include "harness/backends/server/os/event_queue.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "harness/world/heap_owner.h"
#include "raft/base/check.h"

namespace harness::server_sim {

void EventQueue::At(Micros time, Task task) {
  RAFT_CHECK(time >= now_, "an event at {} us precedes the time of {} us", time,
             now_);
  const HeapOwner harness;
  if (free_slots_.empty()) {
    free_slots_.push_back(tasks_.size());
    tasks_.emplace_back();
  }
  tasks_[free_slots_.back()] = std::move(task);
  heap_.push_back({time, ++added_, free_slots_.back()});
  free_slots_.pop_back();
  std::ranges::push_heap(heap_, std::greater());
}

bool EventQueue::RunNext(Micros end) {
  if (heap_.empty() || heap_.front().time > end) {
    now_ = end;
    return false;
  }
  const Event event = heap_.front();
  std::ranges::pop_heap(heap_, std::greater());
  heap_.pop_back();
  now_ = event.time;
  free_slots_.push_back(event.slot);
  std::exchange(tasks_[event.slot], nullptr)();
  return true;
}

struct Alarm::State : std::enable_shared_from_this<State> {
  State(EventQueue& queue, Task task) : clock(queue), ring(std::move(task)) {}

  void Arm() {
    if (due >= armed) return;
    armed = due;
    const HeapOwner harness;
    clock.At(due, [weak = weak_from_this()] {
      if (const auto self = weak.lock()) self->Expire();
    });
  }

  void Expire() {
    if (armed != clock.now()) return;
    armed = kNever;
    if (due > clock.now()) return Arm();
    due = kNever;
    ring();
  }

  EventQueue& clock;
  Task ring;
  Micros due = kNever;
  Micros armed = kNever;  // The time of its event.
};

// The state's memory lasts until its last event, so it is not the caller's.
Alarm::Alarm(EventQueue& clock, Task ring) {
  const HeapOwner harness;
  state_ = std::make_shared<State>(clock, std::move(ring));
}

void Alarm::Set(Micros time) {
  state_->due = time;
  state_->Arm();
}

Micros Alarm::due() const { return state_->due; }

}  // namespace harness::server_sim
