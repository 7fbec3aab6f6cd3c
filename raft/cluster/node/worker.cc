#include "raft/cluster/node/worker.h"

#include <utility>

#include "raft/base/check.h"

namespace raft {

Worker::Worker(std::function<void()> after_round, OnException on_exception)
    : Worker(ThreadExecutor(), nullptr, std::move(after_round),
             std::move(on_exception)) {}

Worker::Worker(Executor& executor, const char* name,
               std::function<void()> after_round, OnException on_exception)
    : queue_(executor.NewQueue(name, std::move(after_round),
                               std::move(on_exception))) {}

Worker::~Worker() {
  Close();
  Join();
}

bool Worker::Post(Task task) {
  RAFT_CHECK(task != nullptr, "posted an empty task");
  return queue_->Post(std::move(task));
}

void Worker::Close() { queue_->Close(); }

bool Worker::IsClosed() { return queue_->IsClosed(); }

bool Worker::EndsBefore(std::chrono::steady_clock::time_point deadline) {
  return queue_->EndsBefore(deadline);
}

void Worker::Join() {
  RAFT_CHECK(!IsThisThread(), "Worker::Join called on the worker's own thread");
  queue_->Join();
}

}  // namespace raft
