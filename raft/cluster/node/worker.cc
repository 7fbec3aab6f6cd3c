#include "raft/cluster/node/worker.h"

#include <utility>

#include "raft/base/check.h"

namespace raft {

Worker::Worker(std::function<void()> after_round, OnException on_exception)
    : after_round_(std::move(after_round)),
      on_exception_(std::move(on_exception)),
      thread_([this] { Run(); }) {}

Worker::~Worker() {
  Close();
  Join();
}

bool Worker::Post(Task task) {
  RAFT_CHECK(task != nullptr, "posted an empty task");
  const std::lock_guard lock(mutex_);
  if (closed_) return false;
  tasks_.push_back(std::move(task));
  if (tasks_.size() == 1) changed_.notify_all();
  return true;
}

void Worker::Close() {
  const std::lock_guard lock(mutex_);
  closed_ = true;
  changed_.notify_all();
}

bool Worker::IsClosed() {
  const std::lock_guard lock(mutex_);
  return closed_;
}

bool Worker::EndsBefore(std::chrono::steady_clock::time_point deadline) {
  std::unique_lock lock(mutex_);
  return changed_.wait_until(lock, deadline, [this] { return ended_; });
}

void Worker::Join() {
  RAFT_CHECK(!IsThisThread(), "Worker::Join called on the worker's own thread");
  if (thread_.joinable()) thread_.join();
}

void Worker::Run() {
  std::vector<Task> round;
  for (;;) {
    {
      std::unique_lock lock(mutex_);
      changed_.wait(lock, [this] { return closed_ || !tasks_.empty(); });
      if (tasks_.empty()) break;
      std::swap(round, tasks_);
    }
    for (Task& task : round) CatchInto(on_exception_, task);
    round.clear();
    CatchInto(on_exception_, after_round_);
  }
  const std::lock_guard lock(mutex_);
  ended_ = true;
  changed_.notify_all();
}

}  // namespace raft
