// A trace as a regression test of code that has changed since its recording.
//
// Changed code may send other messages, so that the trace's actions miss them
// and the replay passes although the bug remains. The test therefore also
// tries other seeds of the nodes, and counts the actions that do not apply and
// the results that have changed.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "harness/trace/replay.h"
#include "harness/trace/trace.h"
#include "harness/trace/verdict/search_record.h"
#include "raft/base/error.h"

namespace harness {

struct Regression {
  enum class Verdict : uint8_t {
    kPassed,
    kReproduced,      // See RegressionOptions::signature.
    kOtherViolation,  // Only others occurred.
    kInapplicable,    // More actions than `accepted_no_ops` did not apply.
    kUnchecked,       // See LacksRecordedCheck.
    kOtherResults,    // A state machine's results are not the recorded ones.
    kLacksRequests,   // See ReplayResult::drawn.
  };
  Verdict verdict = Verdict::kPassed;
  // The replay that decided, and its jitter_seed. Without a violation, that is
  // the recorded seed.
  ReplayResult result;
  uint64_t jitter_seed = 0;
  uint64_t seeds = 0;  // How many were tried, including the recorded one.
  uint64_t accepted_no_ops = 0;
  // The actions that did not apply with the recorded seed, numbered from 1.
  std::vector<uint64_t> inapplicable;
  uint64_t other_results = 0;  // The recorded ones that differ or are missing.
  // The first replay of each signature that occurred.
  struct Finding {
    invariants::Violation violation;
    uint64_t jitter_seed = 0;
  };
  std::vector<Finding> findings;

  // The trace is a stand-in that has no violation, and its original does not
  // pass. All other fields are those of the original.
  bool of_original = false;

  // True if AcceptReplay would remove the reason why the trace is stale.
  bool is_outdated() const {
    return verdict == Verdict::kInapplicable ||
           verdict == Verdict::kOtherResults ||
           verdict == Verdict::kLacksRequests;
  }
};

struct RegressionOptions {
  uint64_t other_seeds = 100;
  // The violation to reproduce. Empty: any of the recorded invariant, or any at
  // all if the trace records none.
  std::string signature = {};
};

// Replays `trace` without its fingerprints: with its own seed, and then with
// the others until the violation is reproduced or the backend has an error. The
// original of a stand-in follows, with its own seed.
Regression TestRegression(const Trace& trace, const RegressionOptions& options);
// The same test, of one replay that has taken place.
Regression RegressionOf(const Trace& trace, ReplayResult replay);

// Why a test without a violation does not show that the bug is gone. Empty if
// it does show that, or has a violation. With `of_original`, `trace` is the
// original, as for all functions below.
std::string WhyStale(const Trace& trace, const Regression& regression);
// The one result of a replay: `same`, `other`, `pass` or `stale`.
std::string_view ResultOf(const Trace& trace, const Regression& regression);
// The trace that shows the finding with its own seed.
Trace TraceOf(Trace trace, const Regression::Finding& finding);

// The record of that test. A stale trace makes it inconclusive. With
// `tolerates_outdated`, an outdated one is only an omission.
SearchRecord RecordOf(const Trace& trace, const Regression& regression,
                      bool tolerates_outdated = false);
// True if the backend does not have the check that the trace has violated.
bool LacksRecordedCheck(const Trace& trace);

// `passed`, `reproduced`, `other_violation`, `inapplicable`, `unchecked`,
// `other_results` or `lacks_requests`.
std::string_view NameOf(Regression::Verdict verdict);
// A line that introduces the result of a stand-in's original.
inline constexpr std::string_view kOriginalFollows =
    "the short run has no violation, but stands in for a longer one; this is "
    "the result of that original\n";
// A line about ReplayResult::drawn, or nothing.
std::string DescribeDrawn(const ReplayResult& replay);
// Lines that give the reason for the verdict.
std::string Describe(const Trace& trace, const Regression& regression);

// Records the no-ops, the results and the drawn requests of `replay` in the
// trace file at `path`, or in its original, and keeps all its other text. kIo,
// or kBadBytes if the file is not a trace in text form.
raft::Result<void> AcceptReplay(const std::string& path,
                                const ReplayResult& replay,
                                bool of_original = false);

}  // namespace harness
