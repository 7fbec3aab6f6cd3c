// Reads a trace or a fuzzer's input under a watchdog.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "harness/trace/trace.h"
#include "harness/trace/watchdog.h"
#include "raft/base/error.h"

namespace harness {

// ReadTraceOrBytes, which executes a fuzzer's input in order to decode it. On
// return `watchdog` still watches `activity`, with `limit_seconds` or else the
// default limit for a trace of this length.
raft::Result<Trace> ReadWatchedTrace(const std::string& path,
                                     const OpenBackend& node,
                                     Watchdog& watchdog,
                                     std::string_view activity,
                                     std::string_view command,
                                     std::optional<double> limit_seconds);

}  // namespace harness
