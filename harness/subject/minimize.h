// Minimizes a subject's trace within a time budget.
#pragma once

#include <cstddef>
#include <functional>

#include "harness/subject/session.h"
#include "harness/trace/minimize.h"
#include "harness/trace/trace.h"
#include "raft/base/error.h"

namespace harness::subject {

inline constexpr double kMinimizeSeconds = 120;
// The search continues for the whole budget only above this length.
inline constexpr size_t kShortEnough = 40;

struct Minimized {
  Trace trace;  // Complete, with the same signature.
  // No single action can be removed. False if the budget ended before that.
  bool minimal = false;
};

// `watch` is called before each replay, and ends the search by returning false.
// The result is confirmed in a new process. An error is the session's, or
// kBadConfig if the trace has no violation or the violation does not recur.
// REQUIRES: the trace's factory is `session`.
raft::Result<Minimized> Minimize(
    Session& session, const Trace& trace, double seconds,
    const std::function<bool(const MinimizeProgress&)>& watch = nullptr);

}  // namespace harness::subject
