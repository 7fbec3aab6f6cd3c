#include "harness/explore/start/replayed_states.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "harness/action/host.h"
#include "harness/action/host_parts.h"
#include "harness/explore/names.h"
#include "harness/explore/start/start.h"
#include "harness/explore/worlds.h"
#include "harness/trace/replay.h"

namespace harness {

State ReplayedStates::First() {
  State first = Intern(model_.start->world, State(model_.setup.total()), {});
  Discard();
  return first;
}

std::vector<Action> ReplayedStates::PathTo(const State& state) const {
  std::vector<Action> path;
  for (const Origin* origin = parts_.rests[state.rest()].origin.get();
       origin->parent != PartTable<RestPart>::kNone;
       origin = parts_.rests[origin->parent].origin.get()) {
    path.push_back(origin->action);
  }
  std::ranges::reverse(path);
  return path;
}

World* ReplayedStates::Enter(const State& state) {
  const Trace& prefix = model_.start->trace;
  if (!prefix.backend->Proceed()) return nullptr;
  if (at_ == state.rest()) return &world_;
  world_ = InitialWorld(prefix);
  world_.wants_notes = false;
  live_ = PathTo(state);
  for (const Action& action : prefix.actions) applier_.Apply(world_, action);
  world_.record.milestones = {};
  for (const Action& action : live_) applier_.Apply(world_, action);
  if (world_.GetFingerprint() !=
      parts_.rests[state.rest()].origin->fingerprint) {
    prefix.backend->Fail(
        {raft::ErrorCode::kBadBytes,
         "the same actions led to two different states, so the state machine "
         "or its workload is not deterministic"});
    return nullptr;
  }
  at_ = state.rest();
  return &world_;
}

State ReplayedStates::Add(const Action& action, State next) {
  Origin origin = {.parent = at_,
                   .action = action,
                   .restarted = parts_.rests[at_].origin->restarted};
  const uint64_t node = uint64_t{1} << action.node;
  if (action.verb == Verb::kRestart) origin.restarted |= node;
  if (action.verb == Verb::kCrash || action.verb == Verb::kKill ||
      action.verb == Verb::kFail) {
    origin.restarted &= ~node;
  }
  return Intern(world_, std::move(next), std::move(origin));
}

StateKey ReplayedStates::IdentityOf(const World& world, const State& state,
                                    const RestPart& rest) const {
  const WorkloadHost& host = *WorkloadOf(world);
  uint64_t messages = 0;  // A sum, because their order does not matter.
  for (const PartId id : state.messages()) {
    messages += host.OriginOf(parts_.messages[id].message);
  }
  return KeyUnder({}, 0, [&](raft::Fingerprint& hash) {
    if (model_.partial_order == 0) hash.Add(rest.origin->parent);
    for (raft::NodeId id = 1; id <= state.nodes(); ++id) {
      hash.Add(state.replica(id));
      hash.Add(rest.counts.ticks[id - 1]);
    }
    for (const uint8_t used : state.used()) hash.Add(used);
    hash.Add(messages);
    hash.Add(rest.cut);
    world.clients.AddTo(hash);
    world.ghost.AddTo(hash);
    world.filter.AddStateTo(hash);
    host.AddStateTo(hash);
  });
}

// Another order of the same history numbers its messages differently, so only
// the first one continues.
State ReplayedStates::Intern(const World& world, State state, Origin origin) {
  const uint64_t cut = AssignNodes(world, parts_, state);
  // Keys reads a ghost state, and the identity has the real one.
  state.set_ghost(parts_.Add(invariants::Ghost()).first);
  origin.fingerprint = world.GetFingerprint();
  origin.words.assign(state.words().begin(), state.words().end());
  const RestPart rest = {.clients = world.clients,
                         .counts = RestOf(world, cut).counts,
                         .cut = cut,
                         .origin = std::make_shared<Origin>(std::move(origin))};
  const StateKey identity = IdentityOf(world, state, rest);
  const auto [id, is_new] = parts_.rests.Add(rest, {&identity, 1});
  at_ = is_new ? id : PartTable<RestPart>::kNone;
  state.Assign(state.nodes(), parts_.rests[id].origin->words);
  state.set_rest(id);
  return state;
}

}  // namespace harness
