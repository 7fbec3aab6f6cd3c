// Preemption: runs another worker in the middle of a worker's round.
//
// The other round is nested in the first, so no task needs a stack of its own.
// docs/node-simulation.md describes the points, and the races that this misses.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "harness/action/action.h"
#include "harness/world/random.h"
#include "raft/base/mutex.h"

namespace harness::node_sim {

// It observes the calling thread until it has switched, or is destroyed.
class Preemption final : private raft::MutexObserver {
 public:
  enum class Place : uint8_t { kAfterUnlock, kAfterPost, kBeforeFileCall };

  // While one exists, the thread passes no point, as if it held a mutex.
  class Shield {
   public:
    Shield() : shielded_(active) {
      if (shielded_ != nullptr) ++shielded_->held_;
    }
    ~Shield() {
      if (shielded_ != nullptr) --shielded_->held_;
    }
    Shield(const Shield&) = delete;
    Shield& operator=(const Shield&) = delete;

   private:
    Preemption* const shielded_;
  };

  // Calls `run` at the point with the number `point`, from 1 on. Points count
  // only while `can_run` is true. `run` gets the place as a phrase, and must
  // not throw. REQUIRES: the thread holds no raft::Mutex.
  Preemption(uint64_t point, std::function<bool()> can_run,
             std::function<void(const std::string&)> run);
  ~Preemption() override { Uninstall(); }
  Preemption(const Preemption&) = delete;
  Preemption& operator=(const Preemption&) = delete;

  // A point, unless a mutex is held. `what` names the mutex's owner, the worker
  // or the file operation.
  static void Pass(Place place, std::string_view what) {
    if (active != nullptr) [[unlikely]]
      active->Count(place, what);
  }

 private:
  void Locked() noexcept override { ++held_; }
  void Unlocked(const char* owner) noexcept override;
  void Count(Place place, std::string_view what);
  static void Uninstall();

  static constinit thread_local Preemption* active;
  uint64_t points_left_;
  const std::function<bool()> can_run_;
  const std::function<void(const std::string&)> run_;
  uint64_t held_ = 0;  // Mutexes and shields.
};

// Gives half of the actions that run a worker a point and another worker.
void DrawPreemption(Random random, Action& work);

}  // namespace harness::node_sim
