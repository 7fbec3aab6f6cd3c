// Reads one history, decides it, and looks for a misreading behind a failure.
#pragma once

#include <span>
#include <string>

#include "harness/lin/report/verdict.h"
#include "harness/lin/rules.h"
#include "invariants/linearizability/finding.h"
#include "raft/base/error.h"

namespace harness {

// What a progress callback throws to stop the work.
struct TimeLimitReached {};

// The files together are one history. An error names the file; running out of
// memory is one. If `rules.limits.progress` or `budget.progress` throws
// TimeLimitReached before there is a verdict, the verdict is undecided.
raft::Result<Verdict> CheckHistory(std::span<const std::string> files,
                                   const Rules& rules,
                                   const lin::Budget& budget);

// The name of a history in the output.
std::string HistoryName(std::span<const std::string> files);

// The error for a history that needs more memory than the process may have.
raft::Error OutOfMemory(const std::string& name);

}  // namespace harness
