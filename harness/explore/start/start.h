// Start: the state from which a search begins, and the actions that lead to it.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "harness/explore/model.h"
#include "harness/explore/subject/node_memo.h"
#include "harness/trace/trace.h"
#include "harness/world/world.h"
#include "raft/base/error.h"

namespace harness {

struct Start {
  Trace prefix;  // Only the cluster and the actions.
  World world;   // After them.
  // The first action, from 1 on, whose fingerprint is not the trace's; or 0.
  uint64_t differs_at = 0;

  // The rest is for a subject, whose start serves only one search.
  std::shared_ptr<NodeMemo> subject = nullptr;
  std::vector<NodeState> node_states = {};  // Of `world`, by id.
  bool ordered_links = false;  // Only a link's oldest message can arrive.
  // An action on one node may depend on other nodes or links, or change them.
  bool coupled = false;
};

// Returns null for a model of this library.
inline NodeMemo* SubjectOf(const Model& model) {
  return model.start ? model.start->subject.get() : nullptr;
}

// Returns the model that searches within `bounds` from the state after `step`
// actions of `trace`. Without `step`, that is the last state without a
// violation. `terms` and `in_flight` count beyond what that state has.
// kBadConfig if the trace has no such state, or it cannot be searched. A
// subject's trace needs its factory, whose error is returned.
raft::Result<Model> StartFrom(Model bounds, const Trace& trace,
                              std::optional<uint64_t> step);

}  // namespace harness
