// Turns the trace that a Successor has received into a violation.
#pragma once

#include <memory>

#include "harness/action/backend/backend.h"
#include "harness/trace/trace.h"
#include "invariants/view.h"

namespace harness {

// Replays the trace on `backend`, which completes it, and returns its
// violation. If the replay passes, the result says so, and the trace has none.
invariants::Violation ReplayDeath(Trace& trace,
                                  std::shared_ptr<Backend> backend);

}  // namespace harness
