// LeaderWatch: reports changes of the leader to the application.
#pragma once

#include <memory>
#include <utility>
#include <vector>

#include "raft/cluster/node/loop/loop_context.h"
#include "raft/cluster/node/open_calls.h"
#include "raft/types.h"

namespace raft {

// Belongs to the node's loop.
class LeaderWatch {
 public:
  // `loop` outlives it.
  explicit LeaderWatch(const LoopContext& loop) : loop_(loop) {}

  // Sets `leader` and ends `call` once a leader is known.
  void Await(CallId call, std::shared_ptr<NodeId> leader) {
    waiting_.emplace_back(call, std::move(leader));
  }
  // Called after each round of the loop, and when the node stops.
  void Report();

 private:
  const LoopContext& loop_;
  std::vector<std::pair<CallId, std::shared_ptr<NodeId>>> waiting_;
  NodeId leader_ = kNone;
  Term term_ = 0;
};

}  // namespace raft
