#include "harness/subject/candidate.h"

#include <algorithm>

namespace harness::subject {

raft::NodeId ReceiverOf(const Action& action) {
  switch (action.verb) {
    case Verb::kDeliver:
      return action.peer;
    case Verb::kDrop:
    case Verb::kDuplicate:
    case Verb::kCut:
    case Verb::kHeal:
    case Verb::kIsolate:
    case Verb::kPartition:
    case Verb::kMend:
    case Verb::kAbandon:
    case Verb::kSettle:
      return raft::kNone;
    default:
      return action.node;
  }
}

Candidate WithoutRange(const Candidate& candidate, size_t begin, size_t end) {
  Candidate rest = candidate;
  rest.steps.erase(rest.steps.begin() + static_cast<ptrdiff_t>(begin),
                   rest.steps.begin() + static_cast<ptrdiff_t>(end));
  return rest;
}

Candidate WithoutNode(const Candidate& candidate, raft::NodeId node) {
  Candidate rest = candidate;
  Setup& setup = rest.cluster.setup;
  --(node <= setup.nodes       ? setup.nodes
     : node <= setup.members() ? setup.learners
                               : setup.spares);
  std::erase_if(rest.steps, [node](const Step& step) {
    return step.action.node == node || step.action.peer == node;
  });
  const uint64_t below = (uint64_t{1} << (node - 1)) - 1;
  for (Step& step : rest.steps) {
    Action& action = step.action;
    if (action.node > node) --action.node;
    if (action.peer > node) --action.peer;
    if (action.verb == Verb::kPartition) {
      action.option = (action.option & below) | (action.option >> 1 & ~below);
    }
  }
  return rest;
}

Candidate WithMergedTicks(const Candidate& candidate) {
  const uint64_t ticks_max = 2 * candidate.cluster.setup.election_tick;
  const auto count = [](const Step& step) {
    return std::max<uint64_t>(step.action.option, 1);
  };
  Candidate merged = {candidate.cluster, {}};
  for (Step step : candidate.steps) {
    const auto previous = std::find_if(
        merged.steps.rbegin(), merged.steps.rend(), [&](const Step& earlier) {
          return ReceiverOf(earlier.action) == step.action.node;
        });
    if (step.action.verb == Verb::kTick && previous != merged.steps.rend() &&
        previous->action.verb == Verb::kTick && previous->silent &&
        count(*previous) + count(step) <= ticks_max) {
      step.action.option = count(*previous) + count(step);
      merged.steps.erase(std::next(previous).base());
    }
    merged.steps.push_back(step);
  }
  return merged;
}

Candidate WithTimeouts(const Candidate& candidate, raft::NodeId node) {
  Candidate changed = {candidate.cluster, {}};
  for (Step step : candidate.steps) {
    Action& action = step.action;
    if (action.verb == Verb::kTick &&
        (node == raft::kNone || action.node == node)) {
      if (step.silent) continue;
      action = {.verb = step.on_leader ? Verb::kBeat : Verb::kTimeout,
                .node = action.node};
    }
    changed.steps.push_back(step);
  }
  return changed;
}

Candidate CausalPast(const Candidate& candidate, uint64_t nodes) {
  Candidate past = {candidate.cluster, {}};
  for (size_t i = candidate.steps.size(); i-- > 0;) {
    const Action& action = candidate.steps[i].action;
    const raft::NodeId receiver = ReceiverOf(action);
    if (receiver != raft::kNone && (nodes >> receiver & 1) == 0) continue;
    if (action.verb == Verb::kDeliver) nodes |= uint64_t{1} << action.node;
    past.steps.push_back(candidate.steps[i]);
  }
  std::ranges::reverse(past.steps);
  return past;
}

}  // namespace harness::subject
