// The liveness phase of a subject, and the fair scheduler that it runs on.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <utility>
#include <vector>

#include "harness/action/action.h"
#include "harness/world/world.h"
#include "invariants/view.h"

namespace harness::subject {

// Runs a cluster without faults: all clocks agree, and every message arrives.
class FairScheduler {
 public:
  // `apply` applies an action to `world`, and returns false to end the phase.
  FairScheduler(const World& world, std::function<bool(const Action&)> apply)
      : world_(world), apply_(std::move(apply)) {}

  const World& world() const { return world_; }
  // True after `apply` has returned false, and after a storm.
  bool over() const { return over_; }
  // The actions of a round that did not come to rest; otherwise 0.
  uint64_t storm() const { return storm_; }
  uint64_t rounds() const { return rounds_; }

  // Does nothing once the phase is over.
  void Do(const Action& action);
  // Performs all work and delivers all messages, until there are none.
  void Drain();
  // Ticks each node once, and drains after each tick.
  void Round();
  // The leader of the highest term that has one, or kNone.
  raft::NodeId Leader() const;
  // The first client that waits for a response, or 0.
  uint64_t WaitingClient() const;
  // The first of the leader's voters that is up and has not applied `commands`
  // commands, or kNone. REQUIRES: there is a leader.
  raft::NodeId LaggingVoter(size_t commands) const;

 private:
  bool Pass();

  const World& world_;
  std::function<bool(const Action&)> apply_;
  bool over_ = false;
  uint64_t storm_ = 0;
  uint64_t rounds_ = 0;
  uint64_t actions_ = 0;      // In this round.
  uint64_t actions_max_ = 0;  // For this round. 0: not computed yet.
};

// Restarts all nodes, then runs rounds until there is a leader, all clients
// have responses, a new write is committed, and every voter has applied `list`.
// `list` may grow meanwhile. With `rounds_max` 0, the bound is 40 times the
// longest election timeout.
invariants::Settled RunLivenessPhase(FairScheduler& scheduler,
                                     const std::vector<uint64_t>& list,
                                     uint64_t rounds_max);

}  // namespace harness::subject
