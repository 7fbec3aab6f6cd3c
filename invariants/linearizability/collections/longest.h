// Longest: which of some numbers in a row is the greatest.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "invariants/linearizability/finding.h"

namespace lin {

// A tree over all places: each question costs the logarithm of their number.
class Longest {
 public:
  explicit Longest(size_t places = 1) {
    while (leaves_ < places) leaves_ *= 2;
    most_.resize(2 * leaves_);
    places_ = places;
  }

  uint32_t Get(size_t place) const { return most_[leaves_ + place]; }
  void Set(size_t place, uint32_t number) {
    size_t node = leaves_ + place;
    most_[node] = number;
    while (node > 1) {
      node /= 2;
      most_[node] = std::max(most_[2 * node], most_[2 * node + 1]);
    }
  }

  // The first place from there on whose number is not 0; if there is none, how
  // many places there are.
  uint32_t FirstFrom(size_t place) const {
    size_t node = leaves_ + place;
    if (place >= places_) return static_cast<uint32_t>(places_);
    while (most_[node] == 0) {
      // On to the next node of all that are to the right.
      while (node % 2 == 1) node /= 2;
      if (node == 0) return static_cast<uint32_t>(places_);
      ++node;
    }
    while (node < leaves_) node = 2 * node + (most_[2 * node] == 0 ? 1 : 0);
    return static_cast<uint32_t>(node - leaves_);
  }

  // Where the greatest number in [first, end) is; kNoOne if all are 0.
  uint32_t MostIn(size_t first, size_t end) const {
    size_t best = 0;  // A node; nothing is in the one of number 0.
    size_t left = leaves_ + first;
    size_t right = leaves_ + end;
    for (; left < right; left /= 2, right /= 2) {
      if (left % 2 == 1 && most_[left] > most_[best]) best = left;
      left += left % 2;
      if (right % 2 == 1 && most_[right - 1] > most_[best]) best = right - 1;
    }
    if (best == 0) return kNoOne;
    while (best < leaves_) {
      best = 2 * best + (most_[2 * best] == most_[best] ? 0 : 1);
    }
    return static_cast<uint32_t>(best - leaves_);
  }

 private:
  size_t leaves_ = 1;
  size_t places_ = 0;
  std::vector<uint32_t> most_;  // By node; its children are 2n and 2n + 1.
};

}  // namespace lin
