#include "invariants/linearizability/collections/vacancy.h"

#include <numeric>

namespace lin {
namespace {

Finding Blame(const Stays& stays, const Visit& visit) {
  std::vector<uint32_t> all;
  for (uint32_t i = 0; i < stays.all.size(); ++i) {
    if (!stays.all[i].is_short()) all.push_back(i);
  }
  Finding finding =
      MakeConflict(stays, Covering(stays, std::move(all), visit.when),
                   "a removal returned empty, but the collection was never "
                   "empty during that call");
  finding.conflict.push_back({visit.position});
  return finding;
}

}  // namespace

std::optional<Finding> PlaceEmpty(const Stays& stays,
                                  std::vector<uint32_t>& slots) {
  if (stays.empty.empty()) return std::nullopt;
  // How many more than in the slot before are surely there.
  std::vector<int32_t> change(stays.end + 1);
  for (const Stay& stay : stays.all) {
    if (stay.is_short()) continue;
    ++change[stay.sure_first()];
    --change[stay.sure_end()];
  }
  std::vector<uint32_t> vacant(stays.end + 1, stays.end);  // The next one.
  int64_t there = std::accumulate(change.begin(), change.end(), int64_t{0});
  for (uint32_t slot = stays.end; slot-- > 0;) {
    there -= change[slot + 1];
    vacant[slot] = there == 0 ? slot : vacant[slot + 1];
  }
  for (const Visit& visit : stays.empty) {
    const uint32_t slot = vacant[visit.when.first];
    if (slot > visit.when.last) return Blame(stays, visit);
    slots.push_back(slot);
  }
  return std::nullopt;
}

}  // namespace lin
