#include "invariants/linearizability/explain/pairing.h"

#include <algorithm>

namespace lin {
namespace {

// What a part of a state is, so that no two of different kinds are alike.
enum Part : uint64_t {
  kMember = uint64_t{1} << 60,
  kTaken = uint64_t{2} << 60,
  kIn = uint64_t{3} << 60,
  kOut = uint64_t{4} << 60,
};

}  // namespace

Pairing::Pairing(std::span<const Operation> members,
                 std::span<const uint32_t> positions,
                 std::span<const Offer* const> offers)
    : members_(members),
      positions_(positions),
      offers_(offers),
      placed_(members.size()) {
  // They need not have happened.
  for (uint32_t i = 0; i < members.size(); ++i) {
    if (members[i].status == Status::kUnknown) placed_[i] = true;
  }
}

Placing::Found Pairing::Find(uint64_t steps_most) {
  steps_most_ = steps_most;
  if (GoOn({})) return Placing::Found::kOrder;
  return steps_ >= steps_most_ ? Placing::Found::kNothing
                               : Placing::Found::kNone;
}

std::vector<uint32_t> Pairing::order() const {
  std::vector<Place> places = places_;
  // The others are put in at last, and stay there.
  for (uint32_t i = 0; i < members_.size(); ++i) {
    if (IsPlaced(i)) continue;
    Time at = members_[i].called_at;
    for (const Place& place : places_) {
      if (!place.takes) at = std::max(at, place.at);
    }
    places.push_back({at, pairs_ + 1, false, i});
  }
  std::sort(places.begin(), places.end());
  std::vector<uint32_t> order;
  for (const Place& place : places) order.push_back(place.member);
  return order;
}

// Of those that still have to be placed.
Pairing::Ends Pairing::FirstReturns() const {
  Ends first = {kNever, kNever};
  for (uint32_t i = 0; i < members_.size(); ++i) {
    if (IsPlaced(i)) continue;
    Time& end = members_[i].verb == Verb::kEnqueue ? first.in : first.out;
    end = std::min(end, members_[i].returned_at);
  }
  return first;
}

Hash Pairing::HashOfAll(const Ends& ends) const {
  Hash hash = placed_hash_;
  hash.Toggle(HashOf(static_cast<uint64_t>(ends.in), kIn));
  hash.Toggle(HashOf(static_cast<uint64_t>(ends.out), kOut));
  for (const auto& [offer, interval] : taken_) {
    // What had returned could not be taken anyway.
    const bool puts = offers_[offer]->operation.verb == Verb::kEnqueue;
    if (offers_[offer]->intervals[interval].returned_at <=
        (puts ? ends.in : ends.out)) {
      continue;
    }
    hash.Toggle(HashOf(offer, kTaken + interval));
  }
  return hash;
}

bool Pairing::GoOn(const Ends& ends) {
  if (++steps_ >= steps_most_) return false;
  const Ends limits = FirstReturns();
  if (limits.out == kNever) return true;
  if (!seen_.Insert(HashOfAll(ends))) return false;
  ++pairs_;
  for (uint32_t i = 0; i < members_.size(); ++i) {
    if (IsPlaced(i)) continue;
    const bool puts = members_[i].verb == Verb::kEnqueue;
    if (members_[i].called_at >= (puts ? limits.in : limits.out)) continue;
    if (puts ? PutIn(i, ends, limits) : TakeOut(i, ends, limits)) return true;
  }
  --pairs_;
  return false;
}

// The elements of a drain came out one after the other.
bool Pairing::IsNextOfDrain(uint32_t taker) const {
  const Operation& one = members_[taker];
  if (one.argument == kNil) return true;
  for (uint32_t i = 0; i < members_.size(); ++i) {
    if (!IsPlaced(i) && members_[i].verb == Verb::kDequeue &&
        members_[i].argument == one.argument &&
        members_[i].expected < one.expected) {
      return false;
    }
  }
  return true;
}

// With a member that put it in, or with somebody else.
bool Pairing::TakeOut(uint32_t taker, const Ends& ends, const Ends& limits) {
  if (!IsNextOfDrain(taker)) return false;
  const Operation& out = members_[taker];
  if (out.result == kNil) {
    // All that was put in before is out, and nothing else was put in.
    const Time at = std::max(ends.out, out.called_at);
    return at < limits.in && at < limits.out && With(taker, at, [&] {
             return GoOn({at, at});
           });
  }
  const auto take_after = [&](Time in) {
    const Time at = std::max({ends.out, in, out.called_at});
    return at < limits.out && With(taker, at, [&] { return GoOn({in, at}); });
  };
  for (uint32_t i = 0; i < members_.size(); ++i) {
    if (IsPlaced(i) || members_[i].verb != Verb::kEnqueue ||
        members_[i].argument != out.result) {
      continue;
    }
    const Time in = std::max(ends.in, members_[i].called_at);
    if (in < limits.in && With(i, in, [&] { return take_after(in); })) {
      return true;
    }
  }
  return WithOther(Verb::kEnqueue, out.result, ends.in, limits.in, take_after);
}

// So that somebody else takes it out.
bool Pairing::PutIn(uint32_t putter, const Ends& ends, const Ends& limits) {
  const Time in = std::max(ends.in, members_[putter].called_at);
  const auto go_on = [&](Time out) { return GoOn({in, out}); };
  return With(putter, in, [&] {
    return WithOther(Verb::kDequeue, members_[putter].argument,
                     std::max(ends.out, in), limits.out, go_on);
  });
}

template <typename Then>
bool Pairing::With(uint32_t member, Time at, const Then& then) {
  const Hash hash = HashOf(member, kMember);
  const bool takes = members_[member].verb == Verb::kDequeue;
  placed_[member] = true;
  placed_hash_.Toggle(hash);
  places_.push_back({at, pairs_, takes, member});
  if (then()) return true;
  places_.pop_back();
  placed_hash_.Toggle(hash);
  placed_[member] = false;
  return false;
}

// Tries each other operation that is worth it; `then` is told when it is.
template <typename Then>
bool Pairing::WithOther(Verb verb, Value element, Time open_at, Time limit,
                        const Then& then) {
  const auto is_member = [&](uint32_t position) {
    const auto place =
        std::lower_bound(positions_.begin(), positions_.end(), position);
    return place != positions_.end() && *place == position &&
           members_[static_cast<size_t>(place - positions_.begin())].status !=
               Status::kUnknown;
  };
  for (uint32_t offer = 0; offer < offers_.size(); ++offer) {
    const Operation& other = offers_[offer]->operation;
    if (other.verb != verb) continue;
    const Value own = verb == Verb::kEnqueue ? other.argument : other.result;
    if (own != element && own != kUnseen) continue;
    const auto& intervals = offers_[offer]->intervals;
    const auto can_be = [&](uint32_t i) {
      return !is_member(intervals[i].position) &&
             std::find(taken_.begin(), taken_.end(), std::pair(offer, i)) ==
                 taken_.end();
    };
    for (const uint32_t i :
         offers_[offer]->WorthTaking(open_at, open_at, limit, can_be)) {
      taken_.emplace_back(offer, i);
      if (then(std::max(open_at, intervals[i].called_at))) return true;
      taken_.pop_back();
    }
  }
  return false;
}

}  // namespace lin
