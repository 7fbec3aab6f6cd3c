#include "harness/explore/stepper.h"

#include <algorithm>
#include <exception>
#include <utility>

#include "harness/action/look_at.h"
#include "harness/explore/moves.h"
#include "harness/explore/worlds.h"
#include "raft/base/check.h"
#include "raft/base/fingerprint.h"

namespace harness {
namespace {

bool IsChange(Verb verb) {
  return verb == Verb::kChange || verb == Verb::kReconfigure ||
         verb == Verb::kLeave;
}

bool ReadsTheNetworkOnly(Verb verb) {
  return verb == Verb::kDrop || verb == Verb::kDuplicate ||
         verb == Verb::kIsolate || verb == Verb::kMend;
}

invariants::Violation BackendFailed() {
  return {std::string(kBackendError), "", "error"};
}

}  // namespace

Stepper::Stepper(const Model& model, Parts& parts, std::optional<Memo> memo,
                 Recipes* recipes)
    : model_(model),
      parts_(parts),
      recipes_(recipes),
      coupled_(!Can(model, Capability::kIndependentNodes)),
      memo_(model.setup.max_skew == 0 && !coupled_ ? std::move(memo)
                                                   : std::nullopt),
      world_(model.setup, {}) {
  if (Can(model, Capability::kValues)) world_ = World(model.setup);
  if (Can(model, Capability::kForksByReplay)) replayed_.emplace(model, parts);
}

State Stepper::First() {
  if (replayed_) return replayed_->First();
  State state(model_.setup.total());
  const World world = FirstWorld(model_);
  for (raft::NodeId id = 1; id <= state.nodes(); ++id) {
    const Member& member = world.member(id);
    RAFT_CHECK(!member.broken(), "node {} does not start: {}", id,
               member.why_broken());
  }
  AssignWorld(world, parts_, state);
  return state;
}

bool Stepper::Remembers(const Move& move) const {
  return memo_ && !ReadsTheNetworkOnly(move.verb) && !IsChange(move.verb);
}

// The key in the memo, if the node's role stays what it is or it crashes.
StateKey Stepper::Prepare(const State& state, const Move& move) const {
  if (!Remembers(move)) return {};
  const raft::NodeId node = move.touched();
  const bool leads =
      parts_.replicas[state.replica(node)].leads && move.verb != Verb::kCrash;
  const StateKey key =
      KeyOf(state, move, node, leads ? Sees::kDisks : Sees::kItself);
  memo_->Prefetch(key);
  return key;
}

Stepper::Stepped Stepper::Step(const State& state, const Move& move,
                               const StateKey& prepared, State& next) {
  sent_ = {};
  if (coupled_) [[unlikely]] return StepWorld(state, move, next);
  if (ReadsTheNetworkOnly(move.verb)) return StepNetwork(state, move, next);
  const raft::NodeId node = move.touched();
  if (Remembers(move)) {
    if (const Effect* known = Recall(state, move, node, prepared)) {
      return Finish(state, move, node, *known, next);
    }
  }
  const std::optional<Effect> effect = Make(state, move, node);
  if (!effect) return {.outcome = Outcome::kFell};
  if (Remembers(move)) {
    const Sees sees = SeesOf(state.replica(node), *effect);
    memo_->Put(KeyOf(state, move, node, sees), *effect);
  }
  return Finish(state, move, node, *effect, next);
}

Sees Stepper::SeesOf(PartId before, const Effect& effect) const {
  if (effect.replica == Effect::kNothing) return Sees::kItself;
  const ReplicaPart& was = parts_.replicas[before];
  const ReplicaPart& is = parts_.replicas[effect.replica];
  if (!is.leads) return Sees::kItself;
  return was.leads && was.term == is.term ? Sees::kDisks : Sees::kOthers;
}

StateKey Stepper::KeyOf(const State& state, const Move& move, raft::NodeId node,
                        Sees sees) const {
  raft::Fingerprint high(1);
  raft::Fingerprint low(2);
  const auto add = [&](uint64_t word) {
    high.Add(word);
    low.Add(word);
  };
  add(static_cast<uint64_t>(move.verb) | uint64_t{move.node} << 8 |
      uint64_t{move.peer} << 16 | uint64_t{move.client} << 24 |
      uint64_t{move.key} << 32 | uint64_t{move.nth} << 40 |
      uint64_t{move.option} << 48);
  add(uint64_t{move.message} << 32 | state.replica(node));
  add(uint64_t{state.ghost()} << 32 | state.rest());
  if (sees == Sees::kItself) return {high.Get(), low.Get()};
  add(static_cast<uint64_t>(sees));
  for (raft::NodeId id = 1; id <= state.nodes(); ++id) {
    if (id == node) continue;
    const PartId other = state.replica(id);
    add(sees == Sees::kDisks ? parts_.replicas[other].durable : other);
  }
  return {high.Get(), low.Get()};
}

// What a move looks at depends on its replica and message alone, so one of the
// keys is the right one, and the others are never found.
const Effect* Stepper::Recall(const State& state, const Move& move,
                              raft::NodeId node, const StateKey& likely) const {
  if (const Effect* known = memo_->Find(likely)) return known;
  const auto find = [&](Sees sees) {
    return memo_->Find(KeyOf(state, move, node, sees));
  };
  if (parts_.replicas[state.replica(node)].leads) {
    if (const Effect* known = find(Sees::kItself)) return known;
  }
  return find(Sees::kOthers);
}

// Gives `world_` all parts of the state but its network.
void Stepper::Load(const State& state) {
  if (!Can(model_, Capability::kValues)) {
    const invariants::Milestones goals = milestones();
    world_ = WorldWithoutNetwork(model_, parts_, state);
    world_.record.milestones = goals;
    return;
  }
  for (raft::NodeId id = 1; id <= state.nodes(); ++id) {
    const ReplicaPart& part = parts_.replicas[state.replica(id)];
    if (&world_.member(id) != part.member.get()) world_.Put(part.replica());
  }
  const RestPart& rest = parts_.rests[state.rest()];
  world_.ghost = parts_.ghosts[state.ghost()];
  world_.clients = rest.clients;
  world_.filter = rest.filter;
  world_.Put(rest.counts);
  world_.network.Clear();
  world_.record.history.clear();
}

std::optional<invariants::Violation> Stepper::Try(World& world,
                                                  const Attempt& attempt) {
  attempt_ = attempt;
  if (replayed_) replayed_->NoteAction(attempt.action);
  world.record.held.swap(held_);
  auto violation = applier_.Apply(world, attempt.action);
  world.record.held.swap(held_);
  attempt_.state = nullptr;
  return violation;
}

// Runs Apply in a world of the parts that it reads. Nothing: something fell.
std::optional<Effect> Stepper::Make(const State& state, const Move& move,
                                    raft::NodeId node) {
  ++applied_;
  Load(state);
  if (move.verb == Verb::kDeliver) {
    const MessagePart& part = parts_.messages[move.message];
    raft::Message copy = part.message;
    RAFT_CHECK(world_.network.Send(part.sender, std::move(copy)),
               "the empty network has no capacity for one message");
  }
  const uint64_t no_ops = world_.record.no_ops;
  violation_ = Try(world_, {&state, &move, ActionOf(parts_, move)});
  if (violation_) return std::nullopt;
  if (world_.record.no_ops != no_ops) return Effect();
  try {
    return TakeApart(state, move, node);
  } catch (const std::exception& thrown) {
    violation_ = ThrownBetween(world_, thrown.what(), "exploration");
    made_.clear();
    return std::nullopt;
  }
}

// The parts of the world as the move left it.
Effect Stepper::TakeApart(const State& state, const Move& move,
                          raft::NodeId node) {
  Effect effect;
  effect.replica = Noted(PartKind::kReplica, AddNode(world_, node, parts_));
  effect.ghost = world_.ghost == parts_.ghosts[state.ghost()]
                     ? state.ghost()
                     : Noted(PartKind::kGhost, parts_.Add(world_.ghost));
  effect.rest = AddRest(state);
  sending_.clear();
  for (raft::NodeId to = 1; to <= state.nodes(); ++to) {
    for (const raft::Message& message : world_.network.On(node, to)) {
      sending_.push_back(Noted(PartKind::kMessage, parts_.Add(node, message)));
    }
  }
  NoteRecipe(state, move);
  effect.sending = parts_.Add(sending_).first;
  return effect;
}

// What the world keeps of clients and counts; clocks only if they matter.
PartId Stepper::AddRest(const State& state) {
  const RestPart& before = parts_.rests[state.rest()];
  World::Counts counts = world_.counts();
  if (model_.setup.max_skew == 0) {
    std::fill(counts.ticks.begin(), counts.ticks.end(), 0);
  }
  if (world_.can(Capability::kValues) && world_.clients == before.clients &&
      counts == before.counts && world_.filter == before.filter) {
    return state.rest();
  }
  return Noted(PartKind::kRest, parts_.Add(RestOf(world_, before.cut)));
}

PartId Stepper::Noted(PartKind kind, Added added) {
  const auto [id, is_new] = added;
  if (recipes_ == nullptr || !is_new) return id;
  made_.push_back({kind, id, parts_.KeyOf(kind, id)});
  return id;
}

void Stepper::NoteRecipe(const State& state, const Move& move) {
  if (made_.empty()) return;
  Recipe recipe{State(state.nodes()), move, std::exchange(made_, {})};
  for (raft::NodeId id = 1; id <= state.nodes(); ++id) {
    recipe.state.set_replica(id, state.replica(id));
  }
  recipe.state.set_ghost(state.ghost());
  recipe.state.set_rest(state.rest());
  if (move.message != PartTable<MessagePart>::kNone) {
    recipe.state.Put(move.message);
  }
  recipe.move.budget.reset();
  recipes_->Add(std::move(recipe));
}

// False if the link is full, or one of those in `cut`.
bool Stepper::GetsOnItsLink(const State& state, PartId message,
                            uint64_t cut) const {
  const auto link_of = [this](PartId id) {
    const MessagePart& part = parts_.messages[id];
    return LinkBit(part.sender, part.message.to);
  };
  const uint64_t link = link_of(message);
  const auto there = std::ranges::count(state.messages(), link, link_of);
  return (cut & link) == 0 &&
         static_cast<uint64_t>(there) < model_.setup.link_capacity;
}

Stepper::Stepped Stepper::Finish(const State& state, const Move& move,
                                 raft::NodeId node, const Effect& effect,
                                 State& next) {
  if (effect.replica == Effect::kNothing) return {.outcome = Outcome::kNothing};
  sent_ = parts_.sendings[effect.sending];
  const uint64_t cut = parts_.rests[effect.rest].cut;
  const size_t most =
      state.messages().size() + sent_.size() - (move.verb == Verb::kDeliver);
  const bool none_is_lost = cut == 0 && most <= model_.setup.link_capacity;
  if (none_is_lost && most > model_.in_flight)
    return {.outcome = Outcome::kBeyond};
  parts_.replicas.Prefetch(effect.replica);
  next.Become(state);
  next.set_replica(node, effect.replica);
  next.set_ghost(effect.ghost);
  next.set_rest(effect.rest);
  if (move.verb == Verb::kDeliver) next.Take(move.message);
  if (move.budget) next.Use(*move.budget);
  for (const PartId id : sent_) {
    if (none_is_lost || GetsOnItsLink(next, id, cut)) next.Put(id);
  }
  if (next.messages().size() > model_.in_flight) {
    return {.outcome = Outcome::kBeyond};
  }
  return {.outcome = Outcome::kMoved,
          .local = effect.ghost == state.ghost() &&
                   effect.rest == state.rest() &&
                   next.messages().size() < model_.setup.link_capacity};
}

Stepper::Stepped Stepper::StepNetwork(const State& state, const Move& move,
                                      State& next) {
  next.Become(state);
  if (move.budget) next.Use(*move.budget);
  if (move.verb == Verb::kDrop) {
    next.Take(move.message);
    return {.outcome = Outcome::kMoved};
  }
  if (move.verb == Verb::kDuplicate) {
    if (!GetsOnItsLink(state, move.message, /*cut=*/0)) return {};
    next.Put(move.message);
    const bool fits = next.messages().size() <= model_.in_flight;
    return {.outcome = fits ? Outcome::kMoved : Outcome::kBeyond};
  }
  RestPart rest = parts_.rests[state.rest()];
  rest.cut = 0;
  if (move.verb == Verb::kIsolate) {
    for (raft::NodeId id = 1; id <= state.nodes(); ++id) {
      if (id == move.node) continue;
      rest.cut |= LinkBit(id, move.node) | LinkBit(move.node, id);
    }
  }
  next.set_rest(Noted(PartKind::kRest, parts_.Add(rest)));
  NoteRecipe(state, move);
  return {.outcome = next == state ? Outcome::kNothing : Outcome::kMoved};
}

Stepper::Stepped Stepper::StepWorld(const State& state, const Move& move,
                                    State& next) {
  ++applied_;
  if (replayed_) return StepByReplay(state, move, next);
  World world = WorldOf(state);
  violation_ = Try(world, {&state, &move, NamedIn(world, parts_, move)});
  world_.record.milestones += world.record.milestones;
  if (violation_) return {.outcome = Outcome::kFell};
  if (world.record.no_ops != 0) return {.outcome = Outcome::kNothing};
  if (world.network.in_flight() > model_.in_flight) {
    return {.outcome = Outcome::kBeyond};
  }
  next.Become(state);
  AssignWorld(world, parts_, next);
  if (move.budget) next.Use(*move.budget);
  return {.outcome = Outcome::kMoved};
}

Stepper::Stepped Stepper::StepByReplay(const State& state, const Move& move,
                                       State& next) {
  World* const world = replayed_->Enter(state);
  if (world == nullptr) {
    violation_ = BackendFailed();
    return {.outcome = Outcome::kFell};
  }
  const Action action = NamedIn(*world, parts_, move);
  const uint64_t no_ops = world->record.no_ops;
  violation_ = Try(*world, {&state, &move, action});
  if (world->record.no_ops != no_ops) return {.outcome = Outcome::kNothing};
  // A workload's model judges each history that a client has extended.
  if (!violation_ && world->clients != parts_.rests[state.rest()].clients) {
    violation_ = FinishRun(*world);
    histories_ += std::exchange(world->record.histories, 0);
    undecided_ += std::exchange(world->record.undecided, 0);
  }
  world_.record.milestones += world->record.milestones;
  if (violation_ || world->network.in_flight() > model_.in_flight) {
    replayed_->Discard();
    return {.outcome = violation_ ? Outcome::kFell : Outcome::kBeyond};
  }
  next.Become(state);
  if (move.budget) next.Use(*move.budget);
  next = replayed_->Add(action, next);
  return {.outcome = Outcome::kMoved};
}

std::optional<invariants::Violation> Stepper::Settle(const State& state) {
  constexpr Action kPhase = {.verb = Verb::kSettle};
  if (!replayed_) {
    World world = WorldOf(state);
    return Try(world, {&state, nullptr, kPhase});
  }
  World* const world = replayed_->Enter(state);
  replayed_->Discard();
  if (world == nullptr) return BackendFailed();
  return Try(*world, {&state, nullptr, kPhase});
}

World Stepper::WorldOf(const State& state) const {
  World world = WorldWithoutNetwork(model_, parts_, state);
  FillNetwork(parts_, state, world.network);
  return world;
}

}  // namespace harness
