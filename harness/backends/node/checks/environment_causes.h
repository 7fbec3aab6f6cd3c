// Finds out whether a result depends on the Environment of a state machine.
#pragma once

#include <optional>

#include "harness/backends/node/checks/finding.h"
#include "harness/backends/node/checks/machine_history.h"
#include "harness/backends/node/workload.h"

namespace harness::node_sim {

// Repeats the `history` of an instance of `release`, and those of the writers
// of its snapshots, in other environments. Returns the cause if that alone
// changes what `observe` returns.
std::optional<Finding> DiagnoseEnvironment(const Workload& workload,
                                           const CommittedLog& log,
                                           CallSpan history, Release release,
                                           const Observer& observe);

}  // namespace harness::node_sim
