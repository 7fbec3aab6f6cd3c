// Minimizes a subject's trace.
#pragma once

#include "harness/subject/session.h"
#include "harness/trace/minimize/budget.h"
#include "harness/trace/trace.h"
#include "raft/base/error.h"

namespace harness::subject {

// Returns a complete trace with the same signature, confirmed in a new process.
// An error is the session's, or kBadConfig if the trace has no violation or the
// violation does not recur. REQUIRES: the trace's factory is `session`.
raft::Result<Trace> Minimize(Session& session, const Trace& trace,
                             minimize::Budget& budget);

}  // namespace harness::subject
