// Discovery: what runs have seen, and which of it only one or two of them.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <vector>

#include "harness/strategy/shape.h"

namespace harness {

// From how much only one run has seen, the chance follows that the next one
// sees something new (Good and Turing). Looking costs time, so only some runs
// do.
class Discovery {
 public:
  // Seeds that are kept of each feature. Lists of the lowest ones can be merged
  // in any order, and twice, and still say what one or two runs alone have
  // seen.
  static constexpr size_t kSeeds = 3;

  // Whether the run of this seed looks: one in sixteen does.
  static bool Looks(uint64_t seed) { return seed % 16 == 0; }

  // Adds a run that was not added yet; each of its features stands there once.
  void Add(uint64_t seed, std::span<const Feature> features) {
    ++runs_;
    for (const Feature feature : features) {
      std::vector<uint64_t>& seeds = seeds_[feature];
      seeds.insert(std::lower_bound(seeds.begin(), seeds.end(), seed), seed);
      if (seeds.size() > kSeeds) seeds.pop_back();
    }
  }

  uint64_t runs() const { return runs_; }
  // The lowest seeds whose runs have seen it, in order.
  const std::map<Feature, std::vector<uint64_t>>& seeds() const {
    return seeds_;
  }

 private:
  uint64_t runs_ = 0;
  std::map<Feature, std::vector<uint64_t>> seeds_;
};

}  // namespace harness
