// The threaded node's options in traces and fuzz inputs of earlier releases.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "harness/world/setup.h"

namespace harness {

// That of release 0.8.0.
inline constexpr uint32_t kLastVersionWithOlderNodeOptions = 23;

// Converts stored names and values. Options that name `old_changes` are
// current, and stay as they are. `reconfigures`: the run has joint changes.
void UpgradeNodeOptions(
    std::vector<std::pair<std::string, std::string>>& options,
    bool reconfigures = false);

// Up to release 0.9.0, only the node had some of today's fields of a Setup.
void MoveOptionsToSetup(
    std::vector<std::pair<std::string, std::string>>& options, Setup& setup);

}  // namespace harness
