// Compares the status of a response with the limits on the size of a request.
#pragma once

#include "harness/backends/server/call.h"
#include "harness/backends/server/run.h"

namespace harness::server_sim {

// Returns true if the request is too long, or may be and was refused for that.
// Reports a violation if it is too long, but `status` is no refusal.
bool IsPastALimit(Run& run, const Call& call, unsigned status);

}  // namespace harness::server_sim
