#include "harness/trace/minimize/coarsening.h"

#include <algorithm>
#include <set>
#include <span>

#include "harness/action/work.h"

namespace harness::minimize {

Candidate WithIdleNodes(const Candidate& candidate, size_t begin, size_t end) {
  Candidate changed = candidate;
  for (Step& step : std::span(changed.steps).subspan(begin, end - begin)) {
    Action& action = step.action;
    if (IsWork(action.verb)) {
      action = {.verb = Verb::kRun, .option = MaskOfNode(action.node)};
    }
    action.until_idle =
        action.verb != Verb::kRun && action.verb != Verb::kCrash &&
        action.verb != Verb::kKill && ReceiverOf(action) != raft::kNone;
  }
  return changed;
}

bool IsRoutine(const Step& step) {
  using enum Verb;
  const Verb verb = step.action.verb;
  return IsWork(verb) || verb == kDeliver || verb == kTick ||
         verb == kTimeout || verb == kBeat || verb == kRun;
}

std::vector<Candidate> WithOneRun(const Candidate& candidate, size_t begin,
                                  size_t end) {
  std::vector<Step> others;
  std::vector<uint64_t> ticks(candidate.cluster.setup.total());
  uint64_t nodes = 0;
  for (const Step& step :
       std::span(candidate.steps).subspan(begin, end - begin)) {
    if (!IsRoutine(step)) {
      others.push_back(step);
      continue;
    }
    const Action& action = step.action;
    const uint64_t own =
        action.verb == Verb::kRun
            ? action.option
            : MaskOfNode(action.node) | MaskOfNode(action.peer);
    nodes |= own;
    for (size_t i = 0; i < ticks.size(); ++i)
      ticks[i] += (own >> i & 1U) * step.ticks;
  }
  std::vector<Candidate> merged;
  if (others.size() + 2 > end - begin) return merged;
  const auto add = [&](uint64_t mask, uint64_t duration) {
    for (const size_t position : std::set<size_t>{0, others.size()}) {
      std::vector<Step>& steps =
          merged.emplace_back(WithoutRange(candidate, begin, end)).steps;
      const auto first =
          steps.insert(steps.begin() + static_cast<ptrdiff_t>(begin),
                       others.begin(), others.end());
      steps.insert(
          first + static_cast<ptrdiff_t>(position),
          {.action = {.verb = Verb::kRun, .key = duration, .option = mask}});
    }
  };
  add(nodes, 0);
  const auto fastest = std::ranges::max_element(ticks);
  if (*fastest == 0) return merged;
  // The other nodes may have ticked only to keep the skew within its bound.
  const uint64_t alone = MaskOfNode(fastest - ticks.begin() + 1);
  if (alone != nodes) add(alone, *fastest);
  add(nodes, *fastest);
  return merged;
}

}  // namespace harness::minimize
