#include "harness/view/deferred_work.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "harness/action/apply.h"
#include "harness/action/work.h"

namespace harness {
namespace {

bool CompletesSync(const World& before, const World& after,
                   const Action& action, raft::NodeId id) {
  const bool ends_the_wait = action.node == id && (action.verb == Verb::kSync ||
                                                   action.verb == Verb::kCrash);
  return AwaitsSync(before, id) && !ends_the_wait &&
         before.member(id).held_output() != after.member(id).held_output();
}

// The step since which `waits` is set without a break, before step `number`.
uint64_t Since(const Frames& frames, uint64_t number, raft::NodeId id,
               bool ShownNode::* waits) {
  uint64_t since = number - 1;
  while (since > 1 && frames.At(since - 1, id).*waits) --since;
  return since;
}

// Several ticks, and a delivery in the liveness phase, also run a node's loop.
bool RunsTheLoopToo(const Frames& frames, uint64_t number, raft::NodeId id) {
  const ShownStep& step = frames.steps[number];
  const ShownNode& before = frames.At(number - 1, id);
  const ShownNode& after = frames.At(number, id);
  const bool sends = std::ranges::any_of(step.sent, [&](size_t message) {
    return !frames.messages[message].copy_of;
  });
  return frames.can(Capability::kInputQueue) && !IsWork(step.action.verb) &&
         step.action.verb != Verb::kRun && before.has_input && after.view.up &&
         (after.view != before.view || sends || !step.answered.empty());
}

}  // namespace

bool AwaitsSync(const World& world, raft::NodeId id) {
  return world.member(id).held_output() != nullptr;
}

std::vector<ImpliedSync> ImpliedSyncs(const World& before, const World& after,
                                      const Action& action) {
  std::vector<ImpliedSync> syncs;
  for (raft::NodeId id = 1; id <= before.setup().total(); ++id) {
    if (!CompletesSync(before, after, action, id)) continue;
    const void* const reply = before.member(id).held_output();
    // Each fsync releases at least one event.
    while (true) {
      World world = syncs.empty() ? before : syncs.back().after;
      if (world.member(id).held_output() != reply || IsOver(world)) break;
      const Action sync = {.verb = Verb::kSync, .node = id};
      const bool violates = Applier().Apply(world, sync).has_value();
      syncs.push_back({sync, std::move(world), violates});
      if (violates) return syncs;
    }
  }
  return syncs;
}

void LinkDeferredWork(Frames& frames) {
  for (uint64_t number = 2; number < frames.steps.size(); ++number) {
    ShownStep& step = frames.steps[number];
    if (step.touched.size() != 1 || step.no_op || !IsOneAction(step)) continue;
    const raft::NodeId id = step.touched.front();
    if (step.action.verb == Verb::kSync &&
        frames.At(number - 1, id).awaits_sync) {
      step.resumes = Since(frames, number, id, &ShownNode::awaits_sync);
    } else if (RunsTheLoopToo(frames, number, id)) {
      step.resumes = Since(frames, number, id, &ShownNode::has_input);
    }
  }
}

}  // namespace harness
