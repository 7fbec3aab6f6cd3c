// CallsInput: a run of a state machine's calls alone, as a fuzzer's input.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "harness/action/action.h"
#include "harness/action/backend/backend.h"
#include "harness/action/workload_counts.h"
#include "harness/trace/trace.h"
#include "raft/base/error.h"

namespace harness {

struct CallsInput {
  uint64_t jitter_seed = 0;  // With an action's key, it selects the request.
  std::vector<Action> actions = {};
};

// The length at which a run of calls has about 16 MB of commands and results.
inline uint64_t CallsMax(const WorkloadSizes& sizes) {
  constexpr uint64_t kBytesMax = uint64_t{16} << 20U;
  constexpr uint64_t kCallsMin = 40;
  return std::max(kBytesMax / (1 + sizes.command + sizes.result), kCallsMin);
}

// The bytes are a header, the seed, and a record for each action. Encode leaves
// out the actions beyond `size_max`, and returns nothing if none fits.
// REQUIRES: a CallRunner takes the actions.
std::string Encode(const CallsInput& input, size_t size_max);
bool IsCallsInput(std::string_view bytes);
// Any bytes may follow the header. The result has at least one action.
// REQUIRES: IsCallsInput(bytes).
CallsInput DecodeCallsInput(std::string_view bytes);

// The run as a trace without a backend. kBadConfig if `backend` has no calls.
raft::Result<Trace> TraceOf(const CallsInput& input, const Backend& backend);
// The same for a file. It is tried in a child process, and stays isolated if it
// crashes. `node` may be null.
raft::Result<Trace> ReadCallsInput(std::string_view bytes,
                                   const OpenBackend& node);

}  // namespace harness
