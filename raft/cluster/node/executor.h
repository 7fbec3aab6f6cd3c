// Executor: the source of a node's threads, timers, time and randomness.
//
// Node and DiskLog get all four from here and from nowhere else, so an executor
// without threads makes them deterministic (harness/node_sim).
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <utility>

#include "raft/base/move_only_function.h"
#include "raft/cluster/node/exceptions.h"

namespace raft {

// The names of a node's workers, as `top -H` shows them.
inline constexpr const char* kLoopWorker = "raft-loop";
inline constexpr const char* kApplyWorker = "raft-apply";
inline constexpr const char* kSnapshotWorker = "raft-snapshot";
inline constexpr const char* kAppendWorker = "raft-append";
inline constexpr const char* kReadWorker = "raft-read";

// The implementation of a Worker. worker.h specifies each function.
class TaskQueue {
 public:
  virtual ~TaskQueue() = default;
  virtual bool Post(MoveOnlyFunction<void()> task) = 0;
  // The default rings at once, which Worker::SetAlarm allows.
  virtual void SetAlarm(std::chrono::microseconds /*delay*/,
                        MoveOnlyFunction<void()> task) {
    Post(std::move(task));
  }
  virtual void Close() = 0;
  virtual bool IsClosed() = 0;
  virtual bool EndsBefore(std::chrono::steady_clock::time_point deadline) = 0;
  virtual void Join() = 0;
  virtual bool IsThisThread() const = 0;
};

// A periodic timer. It does not fire after its destructor has returned.
class PeriodicTimer {
 public:
  virtual ~PeriodicTimer() = default;
};

// Outlives the nodes and logs that use it. Any of their workers may call it.
class Executor {
 public:
  virtual ~Executor() = default;

  // `name` is a literal of at most 15 characters, or null. worker.h describes
  // the other arguments.
  virtual std::unique_ptr<TaskQueue> NewQueue(const char* name,
                                              std::function<void()> after_round,
                                              OnException on_exception) = 0;
  // Calls `fire` once per `interval`, and only once after a longer pause.
  virtual std::unique_ptr<PeriodicTimer> NewTimer(
      std::chrono::milliseconds interval, std::function<void()> fire) = 0;
  // Returns a monotonic time that also advances while the process is paused.
  virtual std::chrono::nanoseconds Now() = 0;
  // Returns 64 bits that differ between nodes and between restarts.
  virtual uint64_t Random() = 0;
  // Precedes a blocking wait for a worker. An executor without threads runs its
  // other workers until `done` is true. The default leaves the caller to block.
  virtual void RunUntil(const std::function<bool()>& /*done*/) {}
};

// Returns the default executor: a thread for each queue and timer, the time
// since boot, and the operating system's randomness.
Executor& ThreadExecutor();

}  // namespace raft
