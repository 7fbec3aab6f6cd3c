// Pairing: whether some operations on a queue have an order, among which others
// may stand.
//
// What is put in first comes out first, so an order is a row of pairs, each of
// one that puts an element in and one that takes it out: both of a pair come
// before those of the next one. What others put in only serves a member that
// takes it out, and what others take out only a member that put it in. So there
// are no more pairs than members, and what is in the queue need not be known.
#pragma once

#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "invariants/linearizability/explain/offer.h"
#include "invariants/linearizability/explain/placing.h"
#include "invariants/linearizability/search/seen_set.h"

namespace lin {

class Pairing {
 public:
  // `positions` are those of the members, sorted. REQUIRES: it is
  // known of each that is ok what it took.
  Pairing(std::span<const Operation> members,
          std::span<const uint32_t> positions,
          std::span<const Offer* const> offers);

  // Gives up, with kNothing, after so many steps.
  Placing::Found Find(uint64_t steps_most);
  uint64_t steps() const { return steps_; }
  // kOrder: the members that were placed, by number.
  std::vector<uint32_t> order() const;

 private:
  // When the last one was put in, and when the last one was taken out.
  struct Ends {
    Time in = kAlways;
    Time out = kAlways;
  };
  // Where a member stands in the order.
  struct Place {
    Time at = 0;
    size_t pair = 0;
    bool takes = false;
    uint32_t member = 0;
    friend auto operator<=>(const Place&, const Place&) = default;
  };

  bool GoOn(const Ends& ends);
  bool TakeOut(uint32_t taker, const Ends& ends, const Ends& limits);
  bool PutIn(uint32_t putter, const Ends& ends, const Ends& limits);
  template <typename Then>
  bool WithOther(Verb verb, Value element, Time open_at, Time limit,
                 const Then& then);
  template <typename Then>
  bool With(uint32_t member, Time at, const Then& then);
  Hash HashOfAll(const Ends& ends) const;
  Ends FirstReturns() const;
  bool IsNextOfDrain(uint32_t taker) const;
  bool IsPlaced(uint32_t member) const { return placed_[member]; }

  const std::span<const Operation> members_;
  const std::span<const uint32_t> positions_;
  const std::span<const Offer* const> offers_;
  std::vector<bool> placed_;
  Hash placed_hash_;
  size_t pairs_ = 0;
  std::vector<Place> places_;
  // Those that are taken, by offer and interval.
  std::vector<std::pair<uint32_t, uint32_t>> taken_;
  SeenSet seen_;
  uint64_t steps_ = 0;
  uint64_t steps_most_ = 0;
};

}  // namespace lin
