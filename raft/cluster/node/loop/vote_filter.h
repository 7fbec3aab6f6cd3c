// VoteFilter: drops vote requests whose terms would keep the cluster without a
// leader. They come from members that have missed their removal or demotion and
// campaign without pre-vote.
#pragma once

#include <cstdint>
#include <utility>

#include "raft/core/raft.h"
#include "raft/types.h"

namespace raft {

// Belongs to the node's loop.
class VoteFilter {
 public:
  // `core` outlives it.
  explicit VoteFilter(const Raft& core) : core_(core) {}

  void Tick();
  // Called for each message of a peer, before the core steps it.
  [[nodiscard]] bool Drops(const Message& message);
  // Whether this member stays in its term so that a slower node can pass it.
  // It must not campaign meanwhile, since the responses would raise its term.
  [[nodiscard]] bool HoldsTerm() const;

 private:
  using LogEnd = std::pair<Term, Index>;

  [[nodiscard]] bool IsRemoved(NodeId id, LogEnd log) const;
  void CountIfLate(const Message& message);

  const Raft& core_;
  // The campaigns and leaders that came too late for this member's term since
  // it last had a leader, without those that came during a hold. Also the term
  // and log of the last one.
  uint64_t late_ = 0;
  Term late_term_ = 0;
  LogEnd late_log_;
  Term held_term_ = 0;
  uint64_t hold_ticks_ = 0;
};

}  // namespace raft
