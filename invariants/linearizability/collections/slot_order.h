// SlotOrder: puts in order what was placed in slots (slots.h).
#pragma once

#include <algorithm>
#include <cstdint>
#include <tuple>
#include <vector>

#include "invariants/linearizability/finding.h"

namespace lin {

// What happens in one slot: first something is taken out; then it can be empty;
// then others are put in; and then what comes and goes at once.
enum class Phase : uint8_t { kTake, kEmpty, kPut, kBoth };

class SlotOrder {
 public:
  // Those of one phase are in the order of their numbers.
  void Add(uint32_t slot, Phase phase, int64_t number, uint32_t position) {
    steps_.push_back({slot, phase, number, position});
  }

  // The order as a proof.
  Finding Proof() {
    std::sort(steps_.begin(), steps_.end(), [](const Step& a, const Step& b) {
      return std::tie(a.slot, a.phase, a.number, a.position) <
             std::tie(b.slot, b.phase, b.number, b.position);
    });
    Finding finding;
    finding.verdict = Verdict::kLinearizable;
    for (const Step& step : steps_) finding.order.push_back(step.position);
    return finding;
  }

 private:
  struct Step {
    uint32_t slot = 0;
    Phase phase = Phase::kTake;
    int64_t number = 0;
    uint32_t position = 0;  // In the part.
  };

  std::vector<Step> steps_;
};

}  // namespace lin
