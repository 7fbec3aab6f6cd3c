// Stepper: makes moves happen to states, by the real library.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "harness/action/apply.h"
#include "harness/explore/memo.h"
#include "harness/explore/model.h"
#include "harness/explore/parts.h"
#include "harness/explore/recipes.h"
#include "harness/explore/start/replayed_states.h"
#include "harness/explore/start/start.h"
#include "harness/explore/state.h"
#include "harness/world/world.h"
#include "invariants/milestones.h"
#include "invariants/view.h"

namespace harness {

// What invariants look at of other nodes than the one that is touched.
enum class Sees : uint8_t {
  kItself,  // Nothing.
  kDisks,   // While it leads: what is durable there, and what they promise.
  kOthers,  // When it is elected: anything.
};

// A state is taken apart into parts, each of which is kept once; a move reads
// and changes few of them. So Apply (harness/action/apply.h) runs in a world of
// the parts that a move reads, with its message alone in flight, and what it
// did to them is put into the state and remembered. What Apply reads:
//
//   the replica that it touches, the message, clients and counts, the ghost:
//   they are the key of the memo;
//   of other nodes, if the touched one leads afterwards, what invariants look
//   at (see Sees; StepObserver fills it in): then that is in the key, too;
//   of the network, whether links are cut or full, when messages are sent:
//   that is done here, to the state (as drops, duplicates and cuts are);
//   with a bound on skew, the clocks of others; for membership changes, ids
//   that were in use: nothing is remembered then.
//
// Without Capability::kIndependentNodes, Apply runs in the whole world instead.
// With kForksByReplay, ReplayedStates supplies that world.
//
// One per thread; all share the parts, and may share a memo.
class Stepper {
 public:
  enum class Outcome : uint8_t {
    kMoved,    // `next` is the state after the move.
    kNothing,  // The move made no sense: it is no transition.
    kFell,     // An invariant fell.
    kBeyond,   // The state after it is beyond the bounds.
  };
  struct Stepped {
    Outcome outcome = Outcome::kNothing;
    // It changed one replica and, of what all share, nothing but the messages
    // that it took and sent; none was lost on a full link, nor nearly.
    bool local = false;
  };

  // `model`, `parts` and `recipes` must outlive it. Without a memo every move
  // is made by Apply. How parts come about is noted in `recipes`.
  Stepper(const Model& model, Parts& parts, std::optional<Memo> memo = Memo(),
          Recipes* recipes = nullptr);

  // The state of the model's start, or of a new cluster.
  State First();
  Stepped Step(const State& state, const Move& move, State& next) {
    return Step(state, move, Prepare(state, move), next);
  }
  // The same in two halves, with other work between them while memory is
  // fetched. Step is to be given what Prepare returned.
  StateKey Prepare(const State& state, const Move& move) const;
  Stepped Step(const State& state, const Move& move, const StateKey& prepared,
               State& next);

  // What fell in the last step, if something did; what it sent, lost or not,
  // which stays valid as long as the parts.
  const std::optional<invariants::Violation>& violation() const {
    return violation_;
  }
  std::span<const PartId> sent() const { return sent_; }

  // A world that is as the state says; of several messages of one name on a
  // link the order is any.
  World WorldOf(const State& state) const;
  // Runs a liveness phase from the state.
  std::optional<invariants::Violation> Settle(const State& state);

  // How often Apply ran.
  uint64_t applied() const { return applied_; }
  const invariants::Milestones& milestones() const {
    return world_.record.milestones;
  }
  // For each of the user's properties, the actions after which it held.
  const std::vector<uint64_t>& held() const { return held_; }

  // What Apply is running on. No state: nothing. No move: a liveness phase.
  struct Attempt {
    const State* state = nullptr;
    const Move* move = nullptr;
    Action action = {};
  };
  const Attempt& attempt() const { return attempt_; }
  const std::optional<ReplayedStates>& replayed() const { return replayed_; }
  uint64_t histories() const { return histories_; }  // That were checked.
  uint64_t undecided() const { return undecided_; }  // Histories.

 private:
  std::optional<invariants::Violation> Try(World& world,
                                           const Attempt& attempt);
  Stepped StepNetwork(const State& state, const Move& move, State& next);
  Stepped StepWorld(const State& state, const Move& move, State& next);
  Stepped StepByReplay(const State& state, const Move& move, State& next);
  Stepped Finish(const State& state, const Move& move, raft::NodeId node,
                 const Effect& effect, State& next);
  bool GetsOnItsLink(const State& state, PartId message, uint64_t cut) const;
  bool Remembers(const Move& move) const;
  StateKey KeyOf(const State& state, const Move& move, raft::NodeId node,
                 Sees sees) const;
  const Effect* Recall(const State& state, const Move& move, raft::NodeId node,
                       const StateKey& likely) const;
  Sees SeesOf(PartId before, const Effect& effect) const;
  std::optional<Effect> Make(const State& state, const Move& move,
                             raft::NodeId node);
  Effect TakeApart(const State& state, const Move& move, raft::NodeId node);
  void Load(const State& state);
  PartId AddRest(const State& state);
  PartId Noted(PartKind kind, Added added);
  void NoteRecipe(const State& state, const Move& move);

  const Model& model_;
  Parts& parts_;
  Recipes* const recipes_;
  const bool coupled_;
  std::optional<Memo> memo_;
  std::optional<ReplayedStates> replayed_;
  Applier applier_;
  World world_;  // Its parts are what was looked at last.
  std::span<const PartId> sent_;
  Sending sending_;             // Room for TakeApart.
  std::vector<MadePart> made_;  // That are not in a recipe yet.
  std::optional<invariants::Violation> violation_;
  uint64_t applied_ = 0;
  std::vector<uint64_t> held_;
  uint64_t histories_ = 0;
  uint64_t undecided_ = 0;
  Attempt attempt_;
};

}  // namespace harness
