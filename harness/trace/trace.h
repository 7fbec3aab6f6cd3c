// Trace: a run as it is stored and read back.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/action/action.h"
#include "harness/action/backend/backend.h"
#include "harness/action/backend/cluster.h"
#include "harness/action/named/named_action.h"
#include "harness/trace/versions.h"
#include "harness/world/setup.h"
#include "invariants/view.h"
#include "raft/base/error.h"

namespace harness {

inline constexpr uint32_t kTraceFormat = 1;

struct Trace {
  Setup setup;
  std::string strategy;
  uint64_t seed = 0;
  std::vector<Action> actions;
  uint32_t fingerprint_version = kFingerprintVersion;
  std::vector<uint64_t> fingerprints;  // One per action, or none.
  std::optional<invariants::Violation> violation;
  std::vector<std::pair<std::string, uint64_t>> milestones;
  uint64_t no_ops = 0;
  std::optional<uint64_t> accepted_no_ops;  // See regression.h.
  std::vector<uint32_t> results;  // See ReplayResult::results.
  std::optional<SubjectSettings> subject;  // Absent in a run of this library.
  std::vector<std::string>
      ignore;                 // Only without `subject`, which has its own.
  uint32_t isolation_ms = 0;  // As in SubjectSettings, which has 0 here.
  // Empty, or the one long run for which this short one stands in. That has the
  // same signature, but may show another bug. See OriginalOf.
  std::vector<Trace> original;
  // Not stored. A trace with `subject` needs it in order to be replayed.
  std::shared_ptr<Backend> backend;
  friend bool operator==(const Trace&, const Trace&) = default;
};

Cluster ClusterOf(const Trace& trace);
// REQUIRES: the backend has normalized the cluster.
void SetCluster(Trace& trace, Cluster cluster);
// Never null. REQUIRES: a trace with `subject` has its backend.
std::shared_ptr<Backend> BackendOf(const Trace& trace);

// The original of a stand-in, with its backend, its isolation and the
// violations that it ignores. REQUIRES: it has an original.
Trace OriginalOf(const Trace& stand_in);

// The named faults and requests of the trace's backend.
const ActionTable& ActionsOf(const Trace& trace);

inline bool IsCallsOnly(const Trace& trace) {
  return trace.subject && trace.subject->calls_only;
}
// kBadConfig if the trace has no cluster for a search to continue.
raft::Result<void> CheckContinuable(const Trace& trace);

// The text form (textproto of trace.proto), and back. Errors name the line and
// what was expected there; unknown fields, verbs and formats are errors.
std::string ToText(const Trace& trace);
raft::Result<Trace> ParseTrace(std::string_view text);

// The line of that text with these digests, or nothing.
std::string ResultsLine(const std::vector<uint32_t>& results);
// The lines with these inputs, in a `subject` that has this indentation.
std::string InputLines(std::string_view indent,
                       const std::vector<std::string>& inputs);

inline bool IsOfNode(const Trace& trace) {
  return trace.setup.drive == static_cast<uint64_t>(Drive::kNode);
}

// The text of a trace with the same cluster and no actions. It omits the
// settings that have their defaults. REQUIRES: as for BackendOf.
std::string ClusterText(const Trace& trace);
// The cluster without the options that have the default of the code under test,
// or else their first value. REQUIRES: the same.
Cluster ClusterWithoutDefaults(const Trace& trace);

// The same of a file. Errors name it.
raft::Result<Trace> ReadTrace(const std::string& path);
raft::Result<void> WriteTrace(const std::string& path, const Trace& trace);

// Returns "invariant: key". It does not depend on the wording of the evidence.
// REQUIRES: the violation has a key, so it comes from a run and not from a
// file.
std::string SignatureOf(const invariants::Violation& violation);

}  // namespace harness
