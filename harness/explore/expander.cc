#include "harness/explore/expander.h"

#include <algorithm>

#include "harness/trace/trace.h"

namespace harness {
namespace {

// In how many ways as many clients as have begun a call could be others.
uint64_t ClientsInOtherWays(const Model& model, const Clients& clients) {
  if (model.value_symmetry == 0) return 1;
  uint64_t ways = 1;
  for (uint64_t client = 1; client <= clients.count(); ++client) {
    if (clients.BegunBy(client) > 0) ways *= clients.count() - client + 1;
  }
  return ways;
}

void Prefetch(const Parts& parts, const State& state) {
  for (raft::NodeId id = 1; id <= state.nodes(); ++id) {
    parts.replicas.Prefetch(state.replica(id));
  }
}

}  // namespace

Search::Search(const Model& of, const ExploreOptions& with)
    : model(of),
      options(with),
      // The default move goes by names.
      parts(RenamingsOf(of, of.node_symmetry != 0 && of.deviations == 0)) {
  if (with.remembers) memo.emplace();
}

void Search::Fell(const State& state, std::optional<Move> move) {
  const std::lock_guard lock(mutex);
  if (!fall) fall = {state, move};
  fell = true;
  stop = true;
}

void CountProgress(const Parts& parts, const State& state,
                   ExploreCounts& counts) {
  for (raft::NodeId id = 1; id <= state.nodes(); ++id) {
    const ReplicaPart& node = parts.replicas[state.replica(id)];
    if (node.leads) counts.leader_terms |= uint64_t{1} << node.term % 64;
    counts.highest_commit = std::max(counts.highest_commit, node.commit);
  }
}

Expander::Expander(Search& search)
    : search_(search),
      stepper_(search.model, search.parts, search.memo,
               search.options.checkpoint.empty() ? nullptr : &search.recipes),
      keys_(search.parts) {}

State Expander::Begin() {
  const State state = stepper_.First();
  const StateKey key = keys_.Of(state);
  if (search_.seen.Insert(key, key, 0) == Seen::kNew) {
    Found(state, keys_.same());
  }
  return state;
}

bool Expander::IsNearest(const Waiting& waiting) {
  return search_.seen.DistanceOf(keys_.Of(waiting.state)) == waiting.distance;
}

void Expander::Found(const State& state, uint32_t same) {
  // In how many states that differ only in their names it is one.
  const uint64_t orbit = search_.parts.renamings().size() / same;
  ++counts_.states;
  CountProgress(search_.parts, state, counts_);
  counts_.with_node_names += orbit;
  counts_.with_all_names += static_cast<double>(
      orbit * ClientsInOtherWays(search_.model,
                                 search_.parts.rests[state.rest()].clients));
}

bool Expander::IsToSettle(const StateKey& key) const {
  const uint64_t every = search_.model.settle;
  return every != 0 && key.low % every == 0;
}

bool Expander::Settles(const State& state) {
  const auto violation = stepper_.Settle(state);
  if (!violation) return true;
  const std::string& wanted = search_.options.signature;
  if (wanted.empty() || SignatureOf(*violation) == wanted) return false;
  ++counts_.other_falls;
  return true;
}

void Expander::Expand(std::span<const Waiting> batch, uint64_t distance,
                      bool deviates, const Sink& sink) {
  expanded_ += batch.size();
  const uint64_t transitions_before = counts_.transitions;
  visits_.clear();
  size_t keyed = 0;
  if (!batch.empty()) MakePlan(batch[0].state, plans_[0]);
  for (size_t i = 0; i < batch.size() && !search_.fell; ++i) {
    if (i + 2 < batch.size()) Prefetch(search_.parts, batch[i + 2].state);
    if (i + 1 < batch.size()) MakePlan(batch[i + 1].state, plans_[(i + 1) % 2]);
    const size_t before = visits_.size();
    StepAll(batch[i], plans_[i % 2], distance, deviates);
    // Meanwhile the keys of their parts have come from memory.
    while (keyed < before) FindKey(keyed++);
  }
  while (keyed < visits_.size()) FindKey(keyed++);
  InsertAll(sink);
  search_.transitions += counts_.transitions - transitions_before;
}

void Expander::MakePlan(const State& state, Plan& plan) const {
  plan.moves.clear();
  MovesOf(search_.model, search_.parts, state, plan.moves);
  plan.prepared.clear();
  for (const Move& move : plan.moves) {
    plan.prepared.push_back(stepper_.Prepare(state, move));
  }
}

void Expander::StepAll(const Waiting& waiting, const Plan& plan,
                       uint64_t distance, bool deviates) {
  const State& state = waiting.state;
  StateKey key = {.high = waiting.arrival.key};
  if (key.high == 0 || search_.model.settle != 0) key = keys_.Of(state);
  // Here and not where it was found: a settle phase is one more action, so what
  // falls in it is no shorter than what falls in a move.
  if (IsToSettle(key)) {
    if (!Settles(state)) {
      search_.Fell(state, std::nullopt);
      return;
    }
    ++counts_.settled;
  }
  const std::vector<Move>& moves = plan.moves;
  const size_t usual =
      deviates ? DefaultMove(search_.parts, state, moves) : moves.size();
  for (size_t i = 0; i < moves.size(); ++i) {
    const uint64_t there = i == usual ? distance - 1 : distance;
    // Beyond the last deviation only the default is left.
    if (deviates && there >= search_.model.deviations) continue;
    if (visits_.size() == reached_.size()) reached_.emplace_back();
    Reached& next = reached_[visits_.size()];
    if (!Step(waiting, moves[i], plan.prepared[i], deviates, next)) continue;
    Visit& visit = visits_.emplace_back();
    visit.parent = key;
    visit.distance = there;
    next.is_default = i == usual;
  }
}

void Expander::FindKey(size_t visit) {
  visits_[visit].key = keys_.Of(reached_[visit].state);
  reached_[visit].same = keys_.same();
}

// Fills in where the move leads, and how. False if it is left out.
bool Expander::Step(const Waiting& waiting, const Move& move,
                    const StateKey& prepared, bool deviates, Reached& next) {
  const Stepper::Stepped stepped =
      stepper_.Step(waiting.state, move, prepared, next.state);
  switch (stepped.outcome) {
    case Stepper::Outcome::kNothing:
      return false;
    case Stepper::Outcome::kBeyond:
      ++counts_.beyond;
      return false;
    case Stepper::Outcome::kFell: {
      const std::string& wanted = search_.options.signature;
      if (wanted.empty() || SignatureOf(*stepper_.violation()) == wanted) {
        search_.Fell(waiting.state, move);
      } else {
        ++counts_.other_falls;
      }
      return false;
    }
    case Stepper::Outcome::kMoved:
      break;
  }
  ++counts_.transitions;
  next.move = move;
  next.sent = stepper_.sent();
  next.local = search_.model.partial_order != 0 &&
               search_.options.order == Order::kBreadth &&
               next.state.messages().size() <= 32 && stepped.local;
  if (deviates || OrderMatters(waiting, next)) return true;
  ++counts_.skipped;
  return false;
}

void Expander::InsertAll(const Sink& sink) {
  search_.seen.InsertAll(visits_);
  for (size_t i = 0; i < visits_.size(); ++i) {
    if (visits_[i].seen == Seen::kKnown) continue;
    const Reached& reached = reached_[i];
    counts_.depth = std::max(counts_.depth, visits_[i].distance);
    if (visits_[i].seen == Seen::kNew) Found(reached.state, reached.same);
    if (const auto budget = reached.move.budget) {
      counts_.used_budgets |= uint64_t{1} << static_cast<size_t>(*budget);
    }
    sink(reached.state, ArrivalOf(reached, visits_[i].key), reached.is_default);
  }
}

// Moves that are the same but for names have the same label.
uint64_t Expander::LabelOf(const Move& move) const {
  raft::Fingerprint label(5);
  label.Add(static_cast<uint64_t>(move.verb) | uint64_t{move.option} << 8);
  if (move.message != PartTable<MessagePart>::kNone) {
    label.Add(search_.parts.messages[move.message].nameless);
  } else if (search_.parts.renamings().size() == 1) {
    label.Add(move.node);
  }
  return label.Get();
}

Arrival Expander::ArrivalOf(const Reached& reached, const StateKey& key) const {
  Arrival arrival = {.key = key.high};
  if (!reached.local) return arrival;
  arrival.local = true;
  arrival.node = reached.move.touched();
  arrival.label = LabelOf(reached.move);
  const auto messages = reached.state.messages();
  for (const PartId id : reached.sent) {
    for (size_t i = 0; i < messages.size(); ++i) {
      arrival.sent |= uint32_t{messages[i] == id} << i;
    }
  }
  return arrival;
}

// False if a move x of a state u need not be made, because it leads where
// another order of moves leads, too. Let u = p.a be how u was found, by a move
// a of a state p one step before. x is skipped if
//
//   a and x touch different nodes and change nothing that is shared (they are
//   local), and x was possible in p: it is no delivery of what a sent. So
//   p.x.a is possible, and is u.x;
//   and label(x) < label(a).
//
// All states are found all the same, each at its depth. Assume that those up to
// depth d are, and let s have depth d + 1. Of all pairs of a state u at depth d
// and a move x with u.x = s, take one with the greatest label(x). u was
// expanded. If x was skipped there, p.x has depth d, or s would have less than
// d + 1; (p.x, a) is one of those pairs; and label(a) > label(x), so the pair
// was not the greatest. Labels do not depend on names, so this is as true of
// states that stand for all their renamings. It is for breadth-first search
// only; transitions under which something falls are never skipped, as x is made
// before it is asked whether it matters.
//
// That p.x is within the bounds: budgets are used up by both or neither; a
// state with too many messages may lie between, so where there is hardly room
// for more, the order matters.
bool Expander::OrderMatters(const Waiting& waiting, const Reached& next) const {
  const Arrival& last = waiting.arrival;
  const Move& move = next.move;
  const auto messages = waiting.state.messages();
  // p had one more, at most, than u without what a sent.
  if (messages.size() + 1 + next.sent.size() > search_.model.in_flight) {
    return true;
  }
  if (!last.local || !next.local || last.node == move.touched()) return true;
  if (LabelOf(move) >= last.label) return true;
  if (move.message == PartTable<MessagePart>::kNone) return false;
  const auto place = std::ranges::lower_bound(messages, move.message);
  return (last.sent >> (place - messages.begin()) & 1) != 0;
}

void Expander::AddTo(ExploreCounts& counts) const {
  counts.states += counts_.states;
  counts.transitions += counts_.transitions;
  counts.applied += stepper_.applied();
  counts.skipped += counts_.skipped;
  counts.beyond += counts_.beyond;
  counts.settled += counts_.settled;
  counts.other_falls += counts_.other_falls;
  counts.depth = std::max(counts.depth, counts_.depth);
  counts.with_node_names += counts_.with_node_names;
  counts.with_all_names += counts_.with_all_names;
  counts.leader_terms |= counts_.leader_terms;
  counts.highest_commit =
      std::max(counts.highest_commit, counts_.highest_commit);
  counts.used_budgets |= counts_.used_budgets;
}

}  // namespace harness
