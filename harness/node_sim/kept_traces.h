// The regression traces that a workload's test replays.
#pragma once

#include <string>
#include <vector>

#include "raft/base/error.h"

namespace harness {

// Replaces each folder by the files NAME.textproto below it, in order. A
// missing path is an error.
raft::Result<std::vector<std::string>> TracesIn(
    const std::vector<std::string>& paths);

// Returns the shell command that copies a failing trace into `folder`, under a
// name that none of `kept` has. Under Bazel it works in the workspace's root,
// once the test has ended.
std::string KeepCommand(const std::string& trace, const std::string& folder,
                        const std::vector<std::string>& kept);

}  // namespace harness
