// Minimizing as commands do it: with progress, and files left behind.
#pragma once

#include <atomic>
#include <string>
#include <string_view>

#include "harness/run/long_trace.h"
#include "harness/trace/minimize/budget.h"
#include "harness/trace/trace.h"
#include "raft/base/error.h"

namespace harness {

// Minimizes a failing trace, and shows the progress on stderr. `seconds` above
// 0 replaces the default budget. Ends early with what it has when `interrupted`
// becomes true. `replays` above 0 replaces the number of replays. Errors are
// those of Minimize. The result of a very long trace may be a stand-in
// (long_trace.h).
raft::Result<Minimized> MinimizeAloud(const Trace& trace, double seconds,
                                      const std::atomic<bool>& interrupted,
                                      uint64_t replays = 0);

// Follows the report of a minimized trace that has an `original`.
inline constexpr std::string_view kStandInNote =
    "This is another run with the same settings and signature, so it may show "
    "another bug. Its file also holds the original run, which `replay` checks "
    "once this one passes.";

// Follows a minimized trace's length in a report: ` (out of time; may not be
// minimal)`. Empty for kComplete.
std::string_view Caveat(MinimizationEnd end);

// What was written.
struct Kept {
  std::string trace;       // The file's path.
  std::string story;       // The same; it lies beside the trace. Empty if that
                           // went to a device or a pipe: then there is none.
  std::string story_text;  // What is in it.
  MinimizationEnd end = MinimizationEnd::kComplete;
  bool stands_in = false;  // See Trace::original.
};

// Writes a minimized trace to `path`, and its story. kIo.
raft::Result<Kept> Keep(const Trace& minimized, const std::string& path,
                        MinimizationEnd end);

// The explanation of a minimized trace. It reports a stand-in, and an early end.
std::string ExplainMinimized(const Trace& minimized, MinimizationEnd end);

// Where the minimized trace goes if nobody says so: `a.min.textproto` for
// `a.textproto`; what fuzzers write has no ending.
std::string MinimizedPath(const std::string& path);

}  // namespace harness
