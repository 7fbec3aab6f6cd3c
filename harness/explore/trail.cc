#include "harness/explore/trail.h"

#include <vector>

#include "harness/action/crash/isolation.h"
#include "harness/explore/keys.h"
#include "harness/explore/moves.h"
#include "harness/explore/start/start.h"
#include "harness/explore/stepper.h"
#include "harness/explore/worlds.h"
#include "harness/trace/replay.h"
#include "harness/trace/trace.h"
#include "raft/base/check.h"

namespace harness {
namespace {

// Goes from key to key, each time by the first move that leads there. Returns
// whether `state` is the last one then.
bool Follow(const Search& search, Stepper& stepper,
            const std::vector<StateKey>& path, State& state,
            std::vector<Move>& way) {
  Keys keys(search.parts);
  State next(state.nodes());
  std::vector<Move> moves;
  for (size_t i = 1; i < path.size(); ++i) {
    moves.clear();
    MovesOf(search.model, search.parts, state, moves);
    bool found = false;
    for (const Move& move : moves) {
      if (stepper.Step(state, move, next).outcome != Stepper::Outcome::kMoved) {
        continue;
      }
      if (keys.Of(next) != path[i]) continue;
      way.push_back(move);
      state = next;
      found = true;
      break;
    }
    if (!found) return false;
  }
  return true;
}

// The last move, in a state that may have other names than the one in which it
// was found.
std::optional<Move> LastMove(const Search& search, Stepper& stepper,
                             const State& state) {
  State next(state.nodes());
  std::vector<Move> moves;
  MovesOf(search.model, search.parts, state, moves);
  for (const Move& move : moves) {
    if (stepper.Step(state, move, next).outcome == Stepper::Outcome::kFell) {
      const std::string& wanted = search.options.signature;
      if (wanted.empty() || SignatureOf(*stepper.violation()) == wanted) {
        return move;
      }
    }
  }
  return std::nullopt;
}

// Replays a subject's counterexample in a new process, without the memo.
void Confirm(ReplyMemo& memo, const invariants::Violation& found,
             Trace& trace) {
  memo.Detach();
  bool recurs = false;
  trace.backend->Repeat([&] {
    Complete(trace);
    recurs = trace.violation && trace.violation->invariant == found.invariant;
    return recurs;
  });
  if (recurs) return;
  trace.backend->Fail(
      {raft::ErrorCode::kBadBytes,
       "a violation of " + found.invariant +
           " did not recur in a new process: `state_hash` merges different "
           "states, the nodes share state, or the subject is not "
           "deterministic"});
}

// Returns the world after these moves from the first state.
World AppendMoves(Search& search, const std::vector<Move>& way, Trace& trace) {
  World world = FirstWorld(search.model);
  Applier applier;
  for (const Move& move : way) {
    trace.actions.push_back(NamedIn(world, search.parts, move));
    (void)applier.Apply(world, trace.actions.back());
  }
  return world;
}

// The state has its actions, and no symmetry has renamed it.
Trace ReplayedTrailOf(Search& search, const Search::Fall& fall) {
  ReplayedStates states(search.model, search.parts);
  Trace trace = search.model.start->trace;
  trace.strategy = "explore";
  const World* const world = states.Enter(fall.state);
  if (world == nullptr) return trace;
  for (const Action& one : states.PathTo(fall.state))
    trace.actions.push_back(one);
  trace.actions.push_back(fall.move ? NamedIn(*world, search.parts, *fall.move)
                                    : Action{.verb = Verb::kSettle});
  Complete(trace);
  if (trace.violation) return trace;
  trace.backend->Fail({raft::ErrorCode::kBadBytes,
                       "a violation did not recur, so the state machine or its "
                       "workload is not deterministic"});
  return trace;
}

}  // namespace

Trace UnfinishedTrailOf(Search& search, const Stepper& running) {
  const auto& start = search.model.start;
  Trace trace = start ? start->trace : Trace();
  trace.setup = search.model.setup;
  trace.strategy = "explore";
  if (const auto& states = running.replayed()) {
    for (const Action& one : states->live()) trace.actions.push_back(one);
    return trace;
  }
  const Stepper::Attempt& attempt = running.attempt();
  if (attempt.state == nullptr) return trace;
  Stepper stepper(search.model, search.parts);
  State state = stepper.First();
  std::vector<Move> way;
  Follow(search, stepper,
         search.seen.PathTo(Keys(search.parts).Of(*attempt.state)), state, way);
  const World world = AppendMoves(search, way, trace);
  trace.actions.push_back(attempt.move != nullptr
                              ? NamedIn(world, search.parts, *attempt.move)
                              : attempt.action);
  if (state == *attempt.state || attempt.move == nullptr) return trace;
  // Symmetry has renamed the nodes, so child processes find the fatal move.
  std::vector<Move> moves;
  MovesOf(search.model, search.parts, state, moves);
  trace.isolation_ms = ReplayedHangMilliseconds(DefaultHangMilliseconds());
  for (const Move& move : moves) {
    if (move.verb != attempt.move->verb) continue;
    trace.actions.back() = NamedIn(world, search.parts, move);
    if (InitialWorld(trace).crash != nullptr) break;
  }
  return trace;
}

Trace TrailOf(Search& search, const Search::Fall& fall) {
  if (Can(search.model, Capability::kForksByReplay)) {
    return ReplayedTrailOf(search, fall);
  }
  Stepper stepper(search.model, search.parts);
  Keys keys(search.parts);
  State state = stepper.First();
  std::vector<Move> way;
  RAFT_CHECK(Follow(search, stepper, search.seen.PathTo(keys.Of(fall.state)),
                    state, way),
             "a state of the counterexample cannot be reproduced");
  const auto& start = search.model.start;
  Trace trace = start ? start->trace : Trace();
  trace.setup = search.model.setup;
  trace.strategy = "explore";
  if (fall.move) {
    const auto last = LastMove(search, stepper, state);
    RAFT_CHECK(last.has_value(),
               "the counterexample's states lead to no violation");
    way.push_back(*last);
  }
  AppendMoves(search, way, trace);
  if (ReplyMemo* memo = MemoOf(search.model)) {
    Confirm(*memo, *stepper.violation(), trace);
    return trace;
  }
  if (!fall.move) trace.actions.push_back({.verb = Verb::kSettle});
  Complete(trace);
  RAFT_CHECK(trace.violation.has_value(),
             "the counterexample has no violation");
  return trace;
}

}  // namespace harness
