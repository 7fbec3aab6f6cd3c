#include "raft/cluster/node/loop/apply_queue.h"

#include <algorithm>
#include <utility>

namespace raft {

ApplyQueue::ApplyQueue(Worker& loop, Worker& apply, uint64_t result_bytes_max)
    : loop_(loop),
      apply_(apply),
      result_bytes_max_(std::max<uint64_t>(result_bytes_max, 1)) {}

void ApplyQueue::Post(Worker::Task task) {
  PostInSteps([task = std::move(task)](uint64_t /*room*/) mutable {
    task();
    return true;
  });
}

void ApplyQueue::PostInSteps(Step step) {
  apply_.Post([this, step = std::move(step)]() mutable {
    steps_.push_back(std::move(step));
    if (!paused_) Run();
  });
}

// A step that throws is not repeated.
void ApplyQueue::Run() {
  paused_ = false;
  while (!steps_.empty()) {
    const uint64_t room = RoomOrPause();
    if (paused_) return;
    Step step = std::move(steps_.front());
    steps_.pop_front();
    if (!step(room)) steps_.push_front(std::move(step));
  }
}

uint64_t ApplyQueue::RoomOrPause() {
  const std::lock_guard lock(mutex_);
  if (result_bytes_ < result_bytes_max_) {
    return result_bytes_max_ - result_bytes_;
  }
  paused_ = true;
  needs_resume_ = true;
  return 0;
}

void ApplyQueue::Deliver(uint64_t bytes, Worker::Task task) {
  {
    const std::lock_guard lock(mutex_);
    result_bytes_ += bytes;
  }
  loop_.Post([this, bytes, task = std::move(task)]() mutable {
    std::exchange(task, nullptr)();  // This frees the results.
    Release(bytes);
  });
}

void ApplyQueue::Release(uint64_t bytes) {
  const std::lock_guard lock(mutex_);
  result_bytes_ -= bytes;
  if (result_bytes_ < result_bytes_max_ &&
      std::exchange(needs_resume_, false)) {
    apply_.Post([this] { Run(); });
  }
}

}  // namespace raft
