// Depths: how many things there are in each slot of time.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

namespace lin {

// A tree over all slots: each question costs the logarithm of their number.
class Depths {
 public:
  explicit Depths(uint32_t slots) {
    while (leaves_ < slots) leaves_ *= 2;
    least_.resize(2 * leaves_);
    added_.resize(2 * leaves_);
  }

  // Adds to the slots [first, end).
  void Add(uint32_t first, uint32_t end, int32_t count) {
    Add(1, 0, leaves_, first, end, count);
  }

  // The first slot in [first, end) with nothing in it; `end` if there is none.
  uint32_t FirstVacant(uint32_t first, uint32_t end) const {
    return std::min(end, FirstVacant(1, 0, leaves_, first, 0));
  }

 private:
  void Add(size_t node, uint32_t begin, uint32_t size, uint32_t first,
           uint32_t end, int32_t count) {
    if (end <= begin || begin + size <= first) return;
    if (first <= begin && begin + size <= end) {
      added_[node] += count;
      least_[node] += count;
      return;
    }
    const uint32_t half = size / 2;
    Add(2 * node, begin, half, first, end, count);
    Add(2 * node + 1, begin + half, half, first, end, count);
    least_[node] =
        added_[node] + std::min(least_[2 * node], least_[2 * node + 1]);
  }

  // `above` was added to all of the node.
  uint32_t FirstVacant(size_t node, uint32_t begin, uint32_t size,
                       uint32_t first, int32_t above) const {
    if (begin + size <= first || above + least_[node] > 0) return leaves_;
    if (size == 1) return begin;
    const uint32_t half = size / 2;
    above += added_[node];
    const uint32_t found = FirstVacant(2 * node, begin, half, first, above);
    return found != leaves_
               ? found
               : FirstVacant(2 * node + 1, begin + half, half, first, above);
  }

  uint32_t leaves_ = 1;
  std::vector<int32_t> least_;  // By node, with what was added to all of it.
  std::vector<int32_t> added_;
};

}  // namespace lin
