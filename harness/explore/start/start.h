// Start: the state from which a search begins, and the actions that lead to it.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>

#include "harness/explore/model.h"
#include "harness/trace/prefix.h"
#include "harness/trace/trace.h"
#include "harness/world/world.h"
#include "raft/base/error.h"

namespace harness {

struct Start : TracePrefix {
  // If the backend has one, the start serves only one search.
  std::shared_ptr<ReplyMemo> memo;
};

// True if the backend of the model has the capability.
inline bool Can(const Model& model, Capability one) {
  return model.start ? model.start->world.can(one) : kCoreCapabilities.Has(one);
}

inline ReplyMemo* MemoOf(const Model& model) {
  return model.start ? model.start->memo.get() : nullptr;
}

// Returns the model that searches within `bounds` from the state after `step`
// actions of `trace`. Without `step`, that is the last state without a
// violation. `terms` and `in_flight` count beyond what that state has.
// kBadConfig if the trace has no such state, or it cannot be searched. The
// backend's error is returned.
raft::Result<Model> StartFrom(Model bounds, const Trace& trace,
                              std::optional<uint64_t> step);

}  // namespace harness
