#include "harness/view/folding.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "harness/action/work.h"
#include "harness/view/deeds.h"
#include "harness/view/words.h"

namespace harness {
namespace {

bool IsUneventful(const Frames& frames, uint64_t number) {
  using enum Verb;
  const ShownStep& step = frames.steps[number];
  const Verb verb = step.action.verb;
  if (!IsWork(verb) && verb != kTick && verb != kTimeout && verb != kBeat)
    return false;
  return number > 0 && !step.no_op && !step.place && !step.touched.empty() &&
         step.notes.empty() && step.sent.empty() && step.ended.empty() &&
         std::ranges::all_of(step.touched, [&](raft::NodeId id) {
           return DeedsOf(frames, number, id, /*all=*/true).empty();
         });
}

}  // namespace

void FoldLastStep(Frames& frames) {
  const uint64_t last = frames.steps.size() - 1;
  if (!frames.can(Capability::kInputQueue) || !IsUneventful(frames, last) ||
      !IsUneventful(frames, last - 1))
    return;
  ShownStep step = std::move(frames.steps.back());
  frames.steps.pop_back();
  ShownStep& earlier = frames.steps.back();
  step.folded_from =
      earlier.folded_from != 0 ? earlier.folded_from : earlier.number;
  std::set<raft::NodeId> nodes(earlier.touched.begin(), earlier.touched.end());
  nodes.insert(step.touched.begin(), step.touched.end());
  step.touched.assign(nodes.begin(), nodes.end());
  step.text = fmt::format("ticks or threads of {}, with no visible effect",
                          Nodes(step.touched));
  earlier = std::move(step);
}

}  // namespace harness
