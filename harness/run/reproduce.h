// The command line that repeats one run of a campaign.
#pragma once

#include <optional>
#include <string>

#include "harness/run/run.h"

namespace harness {

// Returns a shell command that executes exactly `run`. `inputs` and
// `watchdog_seconds` are the values of --inputs and --watchdog, or empty.
std::string ReproduceCommand(const RunSpec& run, const std::string& inputs,
                             std::optional<double> watchdog_seconds);

}  // namespace harness
