// Loop: the thread that all of a process's network lives on, and its timers.
#pragma once

#include <chrono>
#include <exception>
#include <functional>
#include <memory>
#include <mutex>
#include <thread>

#include "raft/base/move_only_function.h"
#include "raft/cluster/http/net/network.h"

namespace boost::asio {
class io_context;
}  // namespace boost::asio

namespace raft::http {

using Milliseconds = std::chrono::milliseconds;
using Task = MoveOnlyFunction<void()>;

// Hands tasks to a loop's thread, from any thread. May outlive the loop: what
// is posted once it has stopped is dropped.
class LoopDoor {
 public:
  // False if the loop has stopped; the task was dropped then.
  bool Post(Task task);
  // The loop's monotonic clock, and its date.
  std::chrono::steady_clock::time_point Now() const;
  std::chrono::system_clock::time_point Date() const;

 private:
  friend class Loop;
  std::mutex mutex_;
  boost::asio::io_context* context_ = nullptr;  // Null: closed.
  // With a Network, these replace the context.
  Network* network_ = nullptr;
  std::unique_ptr<Network::Queue> queue_;
};

// One thread runs everything that is posted and every callback of the sockets
// and timers made on it, one after another: what lives on it needs no locks,
// and whatever waits or computes long there delays all others. Owned by the
// application, which makes it before whatever uses it and destroys it after.
class Loop {
 public:
  // An exception in a task or callback ends the process.
  Loop();
  // Passes such an exception to `on_exception`, on the thread, and goes on. A
  // Panic still ends the process.
  explicit Loop(std::function<void(const std::exception&)> on_exception);
  // Runs on `network` instead of a thread and the operating system's sockets.
  explicit Loop(Network& network);
  // Stops first.
  ~Loop();

  // Runs `task` on the thread, after all that was posted before. From any
  // thread; dropped after Stop.
  void Post(Task task) { door_->Post(std::move(task)); }
  // Runs `task` on the thread and returns when it has run; in the caller's if
  // that is the loop's own or the loop has stopped. From any thread. Rethrows
  // what the task throws.
  void RunAndWait(const std::function<void()>& task);
  // True in the loop's thread.
  bool IsCurrent() const;
  // Ends the thread: it runs what was posted before, then no callback any more.
  // From any thread but its own; a second call does nothing.
  void Stop();

  const std::shared_ptr<LoopDoor>& door() const { return door_; }
  std::chrono::steady_clock::time_point Now() const { return door_->Now(); }
  // For those who make sockets. REQUIRES: the loop has no Network.
  boost::asio::io_context& context();
  // Both are null without a Network.
  Network* network() const { return door_->network_; }
  Network::Queue* queue() const { return door_->queue_.get(); }

 private:
  std::unique_ptr<boost::asio::io_context> context_;
  std::shared_ptr<LoopDoor> door_;
  std::mutex stopping_;  // Held while the thread is being ended.
  std::thread thread_;
  std::thread::id thread_id_;
};

// Runs a task later. Belongs to the loop's thread; destroying it cancels.
class Timer {
 public:
  explicit Timer(Loop& loop);
  ~Timer();
  Timer(const Timer&) = delete;
  Timer& operator=(const Timer&) = delete;

  // Runs `task` after `delay`, instead of the task set before.
  void Set(Milliseconds delay, Task task);
  // From now on the task that is set does not run.
  void Cancel();

 private:
  struct State;
  // One of these is null.
  std::shared_ptr<State> state_;
  std::unique_ptr<Network::OneShotTimer> of_network_;
};

}  // namespace raft::http
