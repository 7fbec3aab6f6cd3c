// Worker: a thread that runs what it is handed, in order.
#pragma once

#include <chrono>
#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <thread>
#include <utility>
#include <vector>

#include "raft/base/move_only_function.h"
#include "raft/cluster/node/exceptions.h"
#include "raft/cluster/node/executor.h"

namespace raft {

// Any thread may hand it tasks; handing over never waits. It has no limit of
// its own: who hands over counts. Its one lock is held while a task is put into
// the queue or the queue is taken out, never while a task runs.
class Worker {
 public:
  using Task = MoveOnlyFunction<void()>;

  // `after_round` is run after all tasks that had come together.
  // `on_exception` is called in the thread for what a task or `after_round`
  // throws, and the thread goes on; without it the process ends.
  explicit Worker(
      std::function<void()> after_round = [] {},
      OnException on_exception = nullptr);
  // The same on `executor`. `name` is a literal of at most 15 characters.
  Worker(Executor& executor, const char* name,
         std::function<void()> after_round, OnException on_exception);
  // Closes it, and waits for its end.
  ~Worker();
  Worker(const Worker&) = delete;
  Worker& operator=(const Worker&) = delete;

  // False if it is closed: then the task is dropped.
  bool Post(Task task);
  // Posts `task` after at most `delay`. A later alarm may replace it, and Close
  // may drop it.
  void SetAlarm(std::chrono::microseconds delay, Task task) {
    queue_->SetAlarm(delay, std::move(task));
  }
  // Takes no more tasks. Those that it has are run, then the thread ends.
  void Close();
  bool IsClosed();
  // True if the thread has run its last task, or does before `deadline`.
  bool EndsBefore(std::chrono::steady_clock::time_point deadline);
  // Waits for the end, for as long as it takes. REQUIRES: another thread.
  void Join();
  // True if the caller is one of its tasks.
  bool IsThisThread() const { return queue_->IsThisThread(); }

 private:
  const std::unique_ptr<TaskQueue> queue_;
};

}  // namespace raft
