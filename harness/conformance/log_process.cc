#include "harness/conformance/log_process.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <thread>
#include <utility>

#include "harness/conformance/check.h"

namespace harness::conformance {

using node_sim::WorkerId;

// Gives the loop a queue that observes each Post.
class LogProcess::LoopExecutor final : public raft::Executor {
 public:
  explicit LoopExecutor(LogProcess& process) : process_(process) {}

  std::unique_ptr<raft::TaskQueue> NewQueue(
      const char* name, std::function<void()> after_round,
      raft::OnException on_exception) override {
    return std::make_unique<Queue>(
        *this, process_.executor_.NewQueue(name, std::move(after_round),
                                           std::move(on_exception)));
  }
  std::unique_ptr<raft::PeriodicTimer> NewTimer(
      std::chrono::milliseconds interval, std::function<void()> fire) override {
    return process_.executor_.NewTimer(interval, std::move(fire));
  }
  std::chrono::nanoseconds Now() override { return process_.executor_.Now(); }
  uint64_t Random() override { return process_.executor_.Random(); }

  std::atomic<bool> saw_foreign_thread = false;

 private:
  class Queue final : public raft::TaskQueue {
   public:
    Queue(LoopExecutor& owner, std::unique_ptr<raft::TaskQueue> queue)
        : owner_(owner), queue_(std::move(queue)) {}

    bool Post(raft::Worker::Task task) override {
      if (std::this_thread::get_id() != thread_) {
        owner_.saw_foreign_thread = true;
        return false;
      }
      if (!IsThisThread() && !IsClosed()) owner_.process_.on_post();
      return queue_->Post(std::move(task));
    }
    void Close() override { queue_->Close(); }
    bool IsClosed() override { return queue_->IsClosed(); }
    bool EndsBefore(std::chrono::steady_clock::time_point deadline) override {
      return queue_->EndsBefore(deadline);
    }
    void Join() override { queue_->Join(); }
    bool IsThisThread() const override { return queue_->IsThisThread(); }

   private:
    LoopExecutor& owner_;
    const std::unique_ptr<raft::TaskQueue> queue_;
    const std::thread::id thread_ = std::this_thread::get_id();
  };

  LogProcess& process_;
};

LogProcess::LogProcess(uint64_t seed)
    : executor_(seed),
      loop_executor_(std::make_unique<LoopExecutor>(*this)),
      loop_(
          *loop_executor_, raft::kLoopWorker, [] {},
          [this](const raft::Error& error) { failure = error; }) {}

LogProcess::~LogProcess() { executor_.Abandon(); }

void LogProcess::Adopt(std::unique_ptr<raft::LogStore> store) {
  if (!store) FailOn(Mismatch("opening", "a store", "null"));
  store_ = std::move(store);
}

void LogProcess::Start() {
  store_->Start(loop_, [this](const raft::Result<size_t>& writes) {
    called_directly_ |= !in_loop_task_;
    if (!failure && !writes) failure = writes.error();
    if (!failure) acknowledged += *writes;
    if (writes == 0U) ++resumed;
  });
}

void LogProcess::Run(WorkerId worker, size_t tasks_max) {
  in_loop_task_ = worker == WorkerId::kLoop;
  executor_.Run(worker, tasks_max);
  in_loop_task_ = false;
  if (called_directly_) {
    FailOn(Mismatch("`written`", "a call from a task posted to the loop",
                    "a direct call"));
  }
  if (loop_executor_->saw_foreign_thread) {
    FailOn(Mismatch("Post to the loop", "a worker of the given executor",
                    "another thread"));
  }
}

bool LogProcess::IsIdle() const {
  return std::ranges::all_of(node_sim::kWorkers, [this](WorkerId worker) {
    return executor_.queued(worker) == 0;
  });
}

raft::Result<void> LogProcess::Stop() {
  loop_.Close();
  Run(WorkerId::kLoop);
  return store_->Stop(std::chrono::steady_clock::now() + std::chrono::hours(1));
}

}  // namespace harness::conformance
