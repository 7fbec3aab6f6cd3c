// ReplayedStates: the states of a search whose backend forks by replay.
#pragma once

#include <optional>
#include <vector>

#include "harness/action/apply.h"
#include "harness/explore/model.h"
#include "harness/explore/parts.h"
#include "harness/explore/state.h"
#include "harness/world/world.h"

namespace harness {

// A state keeps the actions that first led to it (Origin). It is identified by
// the history of each node, the messages in flight and the checkers' memory, so
// orders of independent actions merge, unless the model has partial_order=0.
//
// One world runs at a time. It continues without a replay if the next move
// begins in the state where the last one ended.
class ReplayedStates {
 public:
  // The references outlive it. REQUIRES: the model has a start.
  ReplayedStates(const Model& model, Parts& parts)
      : model_(model), parts_(parts) {}

  State First();
  // Returns the world of `state`, whose goals count from the start. Returns
  // null after an error of the backend. A change of it must be followed by Add
  // or Discard.
  World* Enter(const State& state);
  // Returns the state of that world after `action`. `next` is the entered state
  // with the action's budget used.
  State Add(const Action& action, State next);
  void Discard() { at_ = PartTable<RestPart>::kNone; }

  // The actions from the start to `state`.
  std::vector<Action> PathTo(const State& state) const;
  // The actions of the current world, after those of the start.
  const std::vector<Action>& live() const { return live_; }
  void NoteAction(const Action& action) { live_.push_back(action); }

 private:
  State Intern(const World& world, State state, Origin origin);
  StateKey IdentityOf(const World& world, const State& state,
                      const RestPart& rest) const;

  const Model& model_;
  Parts& parts_;
  Applier applier_;
  std::vector<Action> live_;
  World world_{Setup(), {}};
  PartId at_ = PartTable<RestPart>::kNone;  // The rest of its state.
};

}  // namespace harness
