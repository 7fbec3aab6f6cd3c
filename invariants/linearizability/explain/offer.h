// Offer: operations that do the same, each of which may have happened or not
// while it was open.
#pragma once

#include <cstdint>
#include <vector>

#include "invariants/linearizability/history.h"

namespace lin {

struct Offer {
  struct Interval {
    Time called_at = 0;
    Time returned_at = kNever;
    uint32_t position = 0;  // In the part.
  };

  Operation operation;              // Sees nothing; its times do not matter.
  std::vector<Interval> intervals;  // In the order of their calls.
  // By interval, the latest return of all until it.
  std::vector<Time> latest_return;

  void Add(const Interval& interval);

  // The intervals that are worth taking, by number, of those that `can_be`
  // taken, return after `after` and are called before `before`. Of those that
  // are open at `open_at` that is the one that ends first, as it leaves most to
  // others; one that begins later must end before all others to be better.
  template <typename CanBe>
  std::vector<uint32_t> WorthTaking(Time after, Time open_at, Time before,
                                    const CanBe& can_be) const;

 private:
  // The first of which one may return after that time.
  uint32_t FirstAfter(Time time) const;
};

template <typename CanBe>
std::vector<uint32_t> Offer::WorthTaking(Time after, Time open_at, Time before,
                                         const CanBe& can_be) const {
  std::vector<uint32_t> worth;
  Time first_end = kNever;
  bool has_open = false;
  for (uint32_t i = FirstAfter(after); i < intervals.size(); ++i) {
    const Interval& interval = intervals[i];
    if (interval.called_at >= before) break;
    if (interval.returned_at <= after || !can_be(i)) continue;
    const bool is_open = interval.called_at <= open_at;
    if (!worth.empty() && interval.returned_at >= first_end) continue;
    if (is_open && has_open) worth.pop_back();
    has_open |= is_open;
    worth.push_back(i);
    first_end = interval.returned_at;
  }
  return worth;
}

}  // namespace lin
