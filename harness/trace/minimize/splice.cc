#include "harness/trace/minimize/splice.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "harness/trace/minimize/candidate.h"
#include "harness/world/random.h"

namespace harness::minimize {
namespace {

// The shrinker's own passes are fast enough for a run of this length.
constexpr size_t kSplicedEnough = 100;
// Without a gain, the search ends after so many replays for each action.
constexpr uint64_t kPatiencePerAction = 2;

// A liveness phase or a check of the history may report a violation long after
// its cause. Bisection removes the actions between the two.
void CutBeforeLastAction(Shrinker& shrinker, const Budget& budget) {
  constexpr size_t kPrecision = 16;
  size_t low = 0;
  while (shrinker.best().steps.size() > low + kPrecision && !budget.stopped()) {
    const size_t last = shrinker.best().steps.size() - 1;
    const size_t middle = (low + last) / 2;
    if (!shrinker.TryOnce(WithoutRange(shrinker.best(), middle, last)))
      low = middle;
  }
}

// Each doubling of the candidate's length is a little less likely, so that all
// lengths get a similar share of the work.
Candidate DrawSplice(const Candidate& run, Random& random) {
  const size_t length = run.steps.size();
  size_t scale = kSplicedEnough / 2;
  while (scale * 4 < length && random.Below(5) < 3) scale *= 2;
  const size_t end = length - 1 - random.Below(scale);
  const size_t begin = random.Below(std::min(end, 2 * scale));
  return WithoutRange(run, begin, end);
}

}  // namespace

void Splice(Shrinker& shrinker, const Budget& budget, bool at_end) {
  const std::vector<Step>& steps = shrinker.best().steps;
  if (steps.size() <= kSplicedEnough) return;
  if (at_end || steps.back().action.verb == Verb::kSettle)
    CutBeforeLastAction(shrinker, budget);
  Random random(1);
  uint64_t last_gain = budget.spent();
  while (steps.size() > kSplicedEnough && !budget.stopped() &&
         budget.spent() - last_gain < kPatiencePerAction * steps.size()) {
    const size_t before = steps.size();
    shrinker.TryOnce(DrawSplice(shrinker.best(), random));
    if (steps.size() < before - (before / 8)) last_gain = budget.spent();
  }
}

}  // namespace harness::minimize
