#include "invariants/linearizability/collections/bag_order.h"

#include <vector>

#include "invariants/linearizability/collections/slot_order.h"
#include "invariants/linearizability/collections/vacancy.h"

namespace lin {

Finding OrderBag(const Stays& stays) {
  std::vector<uint32_t> empty_at;
  if (const auto broken = PlaceEmpty(stays, empty_at)) return *broken;
  SlotOrder order;
  for (size_t i = 0; i < empty_at.size(); ++i) {
    order.Add(empty_at[i], Phase::kEmpty, 0, stays.empty[i].position);
  }
  int64_t number = 0;
  for (const Stay& stay : stays.all) {
    const uint32_t taken_at = stay.when_taken.first;
    if (stay.is_short()) {
      order.Add(taken_at, Phase::kBoth, number++, stay.put);
      order.Add(taken_at, Phase::kBoth, number++, stay.taken);
      continue;
    }
    order.Add(stay.when_put.last, Phase::kPut, 0, stay.put);
    if (stay.taken != kNoOne) order.Add(taken_at, Phase::kTake, 0, stay.taken);
  }
  return order.Proof();
}

}  // namespace lin
