#include "raft/cluster/http/net/loop.h"

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <future>
#include <utility>

#include "raft/base/check.h"

namespace raft::http {

namespace asio = boost::asio;

std::chrono::steady_clock::time_point LoopDoor::Now() const {
  if (network_ == nullptr) return std::chrono::steady_clock::now();
  return std::chrono::steady_clock::time_point(network_->Now());
}

std::chrono::system_clock::time_point LoopDoor::Date() const {
  if (network_ == nullptr) return std::chrono::system_clock::now();
  return std::chrono::system_clock::time_point(
      std::chrono::floor<std::chrono::microseconds>(network_->Now()));
}

bool LoopDoor::Post(Task task) {
  if (queue_ != nullptr) return queue_->Post(std::move(task));
  const std::lock_guard lock(mutex_);
  if (context_ == nullptr) return false;
  asio::post(*context_, std::move(task));
  return true;
}

namespace {

void RunUntilStopped(
    asio::io_context& context,
    const std::function<void(const std::exception&)>& on_exception) {
  while (on_exception != nullptr) {
    try {
      context.run();
      return;
    } catch (const Panic&) {
      throw;
    } catch (const std::exception& thrown) {
      on_exception(thrown);
    }
  }
  context.run();
}

}  // namespace

Loop::Loop() : Loop(nullptr) {}

Loop::Loop(std::function<void(const std::exception&)> on_exception)
    : context_(std::make_unique<asio::io_context>(1)),
      door_(std::make_shared<LoopDoor>()) {
  door_->context_ = context_.get();
  thread_ = std::thread([context = context_.get(),
                         work = asio::make_work_guard(*context_),
                         on_exception = std::move(on_exception)] {
    RunUntilStopped(*context, on_exception);
  });
  thread_id_ = thread_.get_id();
}

Loop::Loop(Network& network) : door_(std::make_shared<LoopDoor>()) {
  door_->network_ = &network;
  door_->queue_ = network.NewLoop();
}

Loop::~Loop() { Stop(); }

asio::io_context& Loop::context() {
  RAFT_CHECK(context_ != nullptr, "a loop on a Network has no Asio context");
  return *context_;
}

void Loop::RunAndWait(const std::function<void()>& task) {
  if (IsCurrent()) return task();
  if (queue() != nullptr) return queue()->RunAndWait(task);
  std::promise<void> done;
  const auto run = [&] {
    try {
      task();
    } catch (...) {
      return done.set_exception(std::current_exception());
    }
    done.set_value();
  };
  if (door_->Post(run)) return done.get_future().get();
  // What is about to stop still runs what it has; then nobody else is there.
  const std::lock_guard lock(stopping_);
  task();
}

bool Loop::IsCurrent() const {
  if (queue() != nullptr) return queue()->IsCurrent();
  return std::this_thread::get_id() == thread_id_;
}

void Loop::Stop() {
  RAFT_CHECK(!IsCurrent(), "Loop::Stop called on the loop thread");
  if (queue() != nullptr) return queue()->Stop();
  const std::lock_guard lock(stopping_);
  {
    const std::lock_guard door_lock(door_->mutex_);
    if (door_->context_ == nullptr) return;
    asio::post(*context_, [this] { context_->stop(); });
    door_->context_ = nullptr;
  }
  thread_.join();
}

// Outlives the timer while the loop still holds a callback of it.
struct Timer::State {
  explicit State(asio::io_context& context) : timer(context) {}
  asio::steady_timer timer;
  Task task;           // Empty: none is set.
  uint64_t count = 0;  // Of Set: an older callback has nothing to say.
};

Timer::Timer(Loop& loop) {
  if (loop.queue() != nullptr) {
    of_network_ = loop.queue()->NewTimer();
  } else {
    state_ = std::make_shared<State>(loop.context());
  }
}

Timer::~Timer() { Cancel(); }

void Timer::Set(Milliseconds delay, Task task) {
  RAFT_CHECK(task != nullptr, "a timer of {} ms has an empty task",
             delay.count());
  if (of_network_ != nullptr) return of_network_->Set(delay, std::move(task));
  state_->task = std::move(task);
  state_->timer.expires_after(delay);
  state_->timer.async_wait(
      [state = state_, count = ++state_->count](boost::system::error_code) {
        if (state->count != count || !state->task) return;
        std::exchange(state->task, nullptr)();
      });
}

void Timer::Cancel() {
  if (of_network_ != nullptr) return of_network_->Cancel();
  state_->task = nullptr;
  ++state_->count;
  state_->timer.cancel();
}

}  // namespace raft::http
