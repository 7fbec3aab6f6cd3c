#include "invariants/linearizability/explain/placing.h"

#include <algorithm>
#include <limits>

namespace lin {
namespace {

// What a part of a state is, so that no two of different kinds are alike.
enum Part : uint64_t {
  kMember = uint64_t{1} << 60,
  kTaken = uint64_t{2} << 60,
  kTime = uint64_t{3} << 60,
  kOut = uint64_t{4} << 60,
  kValue = uint64_t{5} << 60,  // And its place.
};

// Greater than all elements.
constexpr Value kNothingLeft = std::numeric_limits<Value>::max();

// One of a drain, or of which nobody knows what it took.
bool IsVague(const Operation& operation) {
  return operation.verb == Verb::kDequeue &&
         (operation.argument != kNil ||
          (operation.status == Status::kOk && operation.result == kUnseen));
}

}  // namespace

Placing::Placing(const Model& model, Values& values,
                 std::span<const Operation> members,
                 std::span<const uint32_t> positions,
                 std::span<const Offer* const> offers, bool lazily)
    : model_(model),
      values_(values),
      members_(members),
      positions_(positions),
      offers_(offers),
      lazily_(lazily),
      forgotten_(values.Append(kNil, kUnseen)),
      placed_(members.size()),
      puts_late_((model.kind == Kind::kPriorityQueue ||
                  model.kind == Kind::kUnorderedQueue) &&
                 std::none_of(members.begin(), members.end(), IsVague)) {}

Placing::Found Placing::Find(uint64_t steps_most) {
  steps_most_ = steps_most;
  if (GoOn({}, kAlways)) return Found::kOrder;
  return steps_ >= steps_most_ ? Found::kNothing : Found::kNone;
}

Time Placing::FirstReturn() const {
  Time first = kNever;
  for (uint32_t i = 0; i < members_.size(); ++i) {
    if (IsPlaced(i) || members_[i].status == Status::kUnknown) continue;
    first = std::min(first, members_[i].returned_at);
  }
  return first;
}

bool Placing::IsMember(uint32_t position) const {
  return std::binary_search(positions_.begin(), positions_.end(), position);
}

Hash Placing::HashOfAll(const State& state, Time latest_call) const {
  Hash hash = placed_hash_;
  hash.Toggle(HashOf(static_cast<uint64_t>(latest_call), kTime));
  for (size_t i = 0; i < state.size(); ++i) {
    hash.Toggle(HashOf(static_cast<uint64_t>(state[i]), kValue + i));
  }
  for (uint32_t i = 0; puts_late_ && i < members_.size(); ++i) {
    if (IsPlaced(i) || members_[i].verb != Verb::kDequeue) continue;
    hash.Toggle(
        HashOf(static_cast<uint64_t>(LatestOut(members_[i].result)), kOut + i));
  }
  for (const Taken& taken : taken_) {
    // What had returned could not be taken anyway.
    const Offer& offer = *offers_[taken.offer];
    const bool is_late = puts_late_ && offer.operation.verb == Verb::kEnqueue;
    if (offer.intervals[taken.interval].returned_at <=
        (is_late ? LatestOut(offer.operation.argument) : latest_call)) {
      continue;
    }
    hash.Toggle(HashOf(taken.offer, kTaken + taken.interval));
  }
  return hash;
}

// `latest_call` is that of all that is placed: what returned before it cannot
// come any more.
bool Placing::GoOn(State state, Time latest_call) {
  if (++steps_ >= steps_most_) return false;
  const Time first_return = FirstReturn();
  if (first_return == kNever) return true;
  if (has_hope_ && !has_hope_(state, placed_)) return false;
  if (model_.kind == Kind::kList) Forget(state);
  bool done = false;
  if (PlaceOneThatFits(state, latest_call, done) || done) return done;
  if (!seen_.Insert(HashOfAll(state, latest_call))) return false;
  for (uint32_t i = 0; i < members_.size(); ++i) {
    if (IsPlaced(i) || members_[i].called_at >= first_return) continue;
    State after = state;
    if (model_.step(after, members_[i], values_)) {
      if (Place(i, state, after, latest_call)) return true;
    } else if (puts_late_ &&
               TakeWhatOthersPut(i, state, latest_call, first_return)) {
      return true;
    } else if (lazily_ &&
               PlaceBehindOffer(i, state, latest_call, first_return)) {
      return true;
    }
  }
  return !lazily_ && GoOnWithOthers(state, latest_call, first_return);
}

// Who returns first goes first, as in most orders.
bool Placing::GoOnWithOthers(const State& state, Time latest_call,
                             Time first_return) {
  std::vector<State> states;  // By offer.
  std::vector<std::pair<Time, Taken>> next;
  for (uint32_t offer = 0; offer < offers_.size(); ++offer) {
    State& after = states.emplace_back(state);
    if (puts_late_ && offers_[offer]->operation.verb == Verb::kEnqueue)
      continue;
    if (!IsOfUse(offers_[offer]->operation, state) ||
        !model_.step(after, offers_[offer]->operation, values_)) {
      continue;
    }
    if (model_.kind == Kind::kList) {
      Forget(after);
      if (!after.empty() && after[0] == forgotten_) continue;
    }
    if (after == state) continue;
    for (const uint32_t i :
         WorthTaking(offer, latest_call, latest_call, first_return)) {
      next.push_back({offers_[offer]->intervals[i].returned_at, {offer, i}});
    }
  }
  std::sort(next.begin(), next.end());
  for (const auto& [returned_at, taken] : next) {
    const Time called_at =
        offers_[taken.offer]->intervals[taken.interval].called_at;
    const Time time = std::max(latest_call, called_at);
    taken_.push_back(taken);
    NoteOut(offers_[taken.offer]->operation, state, time);
    if (GoOn(states[taken.offer], time)) return true;
    out_.pop_back();
    taken_.pop_back();
  }
  return false;
}

// It was put in after the last one that could not come out before it.
bool Placing::TakeWhatOthersPut(uint32_t member, const State& state,
                                Time latest_call, Time first_return) {
  const Value element = members_[member].result;
  const bool takes = members_[member].verb == Verb::kDequeue &&
                     element != kNil && element != kUnseen;
  const bool is_next = model_.kind == Kind::kUnorderedQueue || state.empty() ||
                       state[0] > element;
  if (!takes || !is_next) return false;
  for (uint32_t offer = 0; offer < offers_.size(); ++offer) {
    const Operation& other = offers_[offer]->operation;
    if (other.verb != Verb::kEnqueue || other.argument != element) continue;
    for (const uint32_t i :
         WorthTaking(offer, LatestOut(element), latest_call, first_return)) {
      taken_.push_back({offer, i});
      if (Place(
              member, state, state,
              std::max(latest_call, offers_[offer]->intervals[i].called_at))) {
        return true;
      }
      taken_.pop_back();
    }
  }
  return false;
}

// When the last one came out before which this one would have.
Time Placing::LatestOut(Value element) const {
  for (size_t i = out_.size(); i-- > 0;) {
    if (out_[i].first > element) return out_[i].second;
  }
  return kAlways;
}

void Placing::NoteOut(const Operation& operation, const State& before,
                      Time time) {
  Value element = kNil;  // Less than all others.
  if (operation.verb == Verb::kDequeue) {
    if (operation.result == kNil) {
      element = kNothingLeft;
    } else if (model_.kind == Kind::kPriorityQueue) {
      const Value least = before.empty() ? kNil : before[0];
      element = operation.result == kUnseen ? least : operation.result;
    }
  }
  out_.emplace_back(element, time);
}

// What others put in only serves a member that will take it out, and what they
// take out only one that put it in.
bool Placing::IsOfUse(const Operation& other, const State& state) const {
  if (!model_.Knows(Verb::kDequeue)) return true;
  const bool puts = other.verb == Verb::kEnqueue;
  const Value element = puts ? other.argument : other.result;
  std::ptrdiff_t takers = 0;
  std::ptrdiff_t putters = 0;
  for (uint32_t i = 0; i < members_.size(); ++i) {
    const Operation& member = members_[i];
    if (member.verb == Verb::kDequeue) {
      const bool takes = member.Saw(element);
      takers += takes && !IsPlaced(i) ? 1 : 0;
    } else {
      const bool has_put = element == kUnseen || member.argument == element;
      putters += has_put && IsPlaced(i) ? 1 : 0;
    }
  }
  if (!puts) return putters > 0;
  // Where it is not known what is still there, it may be of use.
  return std::find(state.begin(), state.end(), kUnseen) != state.end() ||
         std::count(state.begin(), state.end(), element) < takers + putters;
}

// A list that is not the beginning of what one of the next members sees will be
// replaced before somebody sees it: so it is as good as any other.
void Placing::Forget(State& state) const {
  const auto sees = [&](uint32_t i) {
    return !IsPlaced(i) && members_[i].status == Status::kOk &&
           members_[i].result != kUnseen;
  };
  Time first_return = kNever;
  for (uint32_t i = 0; i < members_.size(); ++i) {
    if (sees(i)) first_return = std::min(first_return, members_[i].returned_at);
  }
  const Value list = state.empty() ? kNil : state[0];
  for (uint32_t i = 0; i < members_.size(); ++i) {
    if (sees(i) && members_[i].called_at < first_return &&
        IsBeginning(list, members_[i].result)) {
      return;
    }
  }
  state = {forgotten_};
}

bool Placing::IsBeginning(Value list, Value of) const {
  while (of != list && of != kNil) of = values_.Parts(of).first;
  return of == list;
}

// Places a member that only sees something, is open and leaves the state as it
// is, without a choice: then `done` says whether that led to an order. False if
// there is none.
bool Placing::PlaceOneThatFits(const State& state, Time latest_call,
                               bool& done) {
  for (uint32_t i = 0; i < members_.size(); ++i) {
    if (IsPlaced(i) || members_[i].called_at > latest_call ||
        !model_.is_pure(members_[i], values_) || puts_late_) {
      continue;
    }
    State after = state;
    if (!model_.step(after, members_[i], values_) || after != state) continue;
    done = Place(i, state, state, latest_call);
    return true;
  }
  return false;
}

bool Placing::Place(uint32_t member, const State& before, const State& after,
                    Time latest_call) {
  const Time time = std::max(latest_call, members_[member].called_at);
  const Hash hash = HashOf(member, kMember);
  placed_[member] = true;
  placed_hash_.Toggle(hash);
  order_.push_back(member);
  NoteOut(members_[member], before, time);
  if (GoOn(after, time)) return true;
  out_.pop_back();
  order_.pop_back();
  placed_hash_.Toggle(hash);
  placed_[member] = false;
  return false;
}

bool Placing::PlaceBehindOffer(uint32_t member, const State& state,
                               Time latest_call, Time first_return) {
  for (uint32_t offer = 0; offer < offers_.size(); ++offer) {
    State after = state;
    if (!model_.step(after, offers_[offer]->operation, values_) ||
        !model_.step(after, members_[member], values_)) {
      continue;
    }
    const Time open_at = std::max(latest_call, members_[member].called_at);
    for (const uint32_t i :
         WorthTaking(offer, latest_call, open_at, first_return)) {
      taken_.push_back({offer, i});
      if (Place(member, state, after,
                std::max(open_at, offers_[offer]->intervals[i].called_at))) {
        return true;
      }
      taken_.pop_back();
    }
  }
  return false;
}

std::vector<uint32_t> Placing::WorthTaking(uint32_t offer, Time latest_call,
                                           Time open_at,
                                           Time first_return) const {
  const auto& intervals = offers_[offer]->intervals;
  const auto can_be = [&](uint32_t i) {
    return !IsMember(intervals[i].position) &&
           std::find(taken_.begin(), taken_.end(), Taken{offer, i}) ==
               taken_.end();
  };
  return offers_[offer]->WorthTaking(latest_call, open_at, first_return,
                                     can_be);
}

}  // namespace lin
