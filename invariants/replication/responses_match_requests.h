// Every response has the term and the index that its request calls for (Raft
// paper, figure 2).
#pragma once

#include <optional>

#include "invariants/node_memory.h"
#include "invariants/view.h"

namespace invariants {

// Returns the response to the message that the step delivered, or nothing if
// that is not a request.
std::optional<ExpectedResponse> ResponseOwed(const Step& step);

}  // namespace invariants
