#include "invariants/linearizability/explain/offer.h"

#include <algorithm>

namespace lin {

void Offer::Add(const Interval& interval) {
  intervals.push_back(interval);
  latest_return.push_back(
      latest_return.empty()
          ? interval.returned_at
          : std::max(latest_return.back(), interval.returned_at));
}

uint32_t Offer::FirstAfter(Time time) const {
  return static_cast<uint32_t>(
      std::upper_bound(latest_return.begin(), latest_return.end(), time) -
      latest_return.begin());
}

}  // namespace lin
