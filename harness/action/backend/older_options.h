// The threaded node's options in traces and fuzz inputs of earlier releases.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace harness {

// That of release 0.8.0.
inline constexpr uint32_t kLastVersionWithOlderNodeOptions = 23;

// Converts stored names and values. Options that name `old_changes` are
// current, and stay as they are. `reconfigures`: the run has joint changes.
void UpgradeNodeOptions(
    std::vector<std::pair<std::string, std::string>>& options,
    bool reconfigures = false);

}  // namespace harness
