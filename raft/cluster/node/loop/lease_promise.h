// Lease promises between nodes whose election timeouts or ticks differ.
//
// After a heartbeat, a voter helps to elect no other leader for its own
// election timeout. It states that duration in its HeartbeatResponseFields.
#pragma once

#include <chrono>
#include <cstdint>

#include "raft/types.h"

namespace raft {

class LogStore;
struct NodeOptions;

struct LeasePromise {
  uint64_t ticks = 0;  // 0: nothing is promised.
  // 0: the application calls Node::Tick, at the same rate on all nodes.
  std::chrono::milliseconds tick{0};
  friend bool operator==(const LeasePromise&, const LeasePromise&) = default;
};

// Returns what a node with `options` promises. That is nothing without leases,
// or if `log` would forget the promise in a restart.
LeasePromise OwnPromise(const NodeOptions& options, const LogStore& log);

// Return the most ticks of length `tick` that surely end before `promise` does,
// and the fewest that surely do not.
uint64_t TicksWithin(const LeasePromise& promise,
                     std::chrono::milliseconds tick);
uint64_t TicksCovering(const LeasePromise& promise,
                       std::chrono::milliseconds tick);

// Adds the sender's promise to a heartbeat response.
void StatePromise(const LeasePromise& promise, Message& response);
// The core assumes that every voter promises `assumed`. This moves the time
// that `response` echoes back by as much as its sender has promised less.
void LimitToStatedPromise(const LeasePromise& assumed, Message& response);

}  // namespace raft
