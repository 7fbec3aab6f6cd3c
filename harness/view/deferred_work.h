// Work that a node puts off until a write completes or a thread runs. The views
// must not show its effects as those of the node's next input.
#pragma once

#include <vector>

#include "harness/action/action.h"
#include "harness/view/frames.h"
#include "harness/world/world.h"
#include "raft/types.h"

namespace harness {

// True if a subject's node holds back the rest of a reply until an fsync ends.
bool AwaitsSync(const World& world, raft::NodeId id);

// An fsync that no action of the trace names.
struct ImpliedSync {
  Action action;
  World after;
  bool violates = false;
};

// A subject's node completes its fsync before it takes another input. Returns
// the fsyncs that `action` completed in this way, each applied to a copy.
// REQUIRES: `action` led from `before` to `after`.
std::vector<ImpliedSync> ImpliedSyncs(const World& before, const World& after,
                                      const Action& action);

// Sets ShownStep::resumes in all steps.
void LinkDeferredWork(Frames& frames);

}  // namespace harness
