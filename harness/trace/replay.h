// Replay: makes a trace happen again.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/trace/trace.h"
#include "harness/world/world.h"
#include "invariants/view.h"

namespace harness {

struct ReplayResult {
  uint64_t actions = 0;                            // How many happened.
  std::optional<invariants::Violation> violation;  // By the last of them.
  // The first action, from 1 on, after which the world was another one than
  // when the trace was made; 0 if there is none.
  uint64_t differs_at = 0;
  uint64_t began_at = 0;  // The action that began the call at fault; 0: none.
  uint64_t no_ops = 0;
  bool masked = false;     // An ignored violation ended the checks early.
  bool undecided = false;  // The linearizability of its history is.
  invariants::Milestones milestones;
  std::vector<std::string> inputs;  // See Host::Inputs.
  // The requests of a user's generator that the trace lacks, so that they were
  // drawn. Those of a liveness phase, which may have ended early, do not count.
  uint64_t drawn = 0;
  // The digests of the results of a user's state machine. With a violation,
  // they end before its action and before the first result that it names.
  std::vector<uint32_t> results;
};

// Called after each action, numbered from 1 on, and after each of those that a
// kSettle or a coarse action is made of, under its number.
using Watcher =
    std::function<void(uint64_t number, const Action&, const World&)>;

// The world's count of actions when the violation's call began; 0 if it names
// none.
uint64_t BeginningOfCall(const invariants::Violation& violation,
                         const Record& record);

// The world before the first action. REQUIRES: as for BackendOf.
World InitialWorld(const Trace& trace);

// The number of leading actions whose fingerprints this build reproduces.
size_t ComparableActions(const Trace& trace);
// True if the trace has fingerprints that mean something here.
bool ComparesFingerprints(const Trace& trace);

// Runs the actions until they end, something falls, or a fingerprint differs
// (fingerprints of another version are not compared). After the last one comes
// what is asked at the end of a run (end_of_run.h). A subject's run continues
// after a difference, to show whether its violation still occurs.
// `before` precedes each action.
ReplayResult Replay(const Trace& trace, const Watcher& watch = nullptr,
                    const Watcher& before = nullptr);

// The milestones that were reached and how often, by their names, as a trace
// stores them.
std::vector<std::pair<std::string, uint64_t>> Reached(
    const ReplayResult& result);

// What the trace says of its outcome that the replay shows to be otherwise, a
// line each; nothing where a fingerprint differs, for that is another run. Of a
// trace whose fingerprints are not compared only the fall counts, and only if
// it says that there is one: who writes actions by hand has not counted.
std::vector<std::string> Contradictions(const Trace& trace,
                                        const ReplayResult& result);

// Runs the actions and stores their fingerprints and results in the trace.
void Complete(Trace& trace);

// Completes the trace of the backend's last run through Backend::Repeat.
// `signature` is that of the run's violation, or empty. If that violation does
// not recur, the trace keeps its actions and has no violation.
Backend::Repetition Repeat(Trace& trace, std::string_view signature);

// The same, and a violation that does not recur is the backend's error.
void Confirm(Trace& trace, const invariants::Violation& found);

}  // namespace harness
