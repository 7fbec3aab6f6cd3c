// ApplyQueue: runs the state machine's work in order, and pauses it while too
// many bytes of results wait for the loop. A small command or query can have a
// large result, so counting the tasks does not bound the memory.
#pragma once

#include <cstdint>
#include <deque>
#include <mutex>

#include "raft/base/move_only_function.h"
#include "raft/base/mutex.h"
#include "raft/cluster/node/worker.h"

namespace raft {

class ApplyQueue {
 public:
  // Produces one result, and more while they are smaller than `room` together.
  // It is called again until it returns true.
  using Step = MoveOnlyFunction<bool(uint64_t room)>;

  // The workers outlive it.
  ApplyQueue(Worker& loop, Worker& apply, uint64_t result_bytes_max);

  // Called in the loop. The work runs in the apply thread.
  void Post(Worker::Task task);
  void PostInSteps(Step step);

  // Called by a step. Runs `task`, which holds results of `bytes`, in the loop.
  void Deliver(uint64_t bytes, Worker::Task task);

 private:
  // In the apply thread.
  void Run();
  uint64_t RoomOrPause();
  // In the loop.
  void Release(uint64_t bytes);

  Worker& loop_;
  Worker& apply_;
  const uint64_t result_bytes_max_;
  std::deque<Step> steps_;  // The apply thread's, as the next.
  bool paused_ = false;
  Mutex mutex_{"ApplyQueue"};  // Guards everything below.
  uint64_t result_bytes_ = 0;
  bool needs_resume_ = false;
};

}  // namespace raft
