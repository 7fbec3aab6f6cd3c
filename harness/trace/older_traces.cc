#include "harness/trace/older_traces.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/action/backend/cluster.h"
#include "harness/world/setup.h"
#include "invariants/all.h"
#include "invariants/subject_invariants.h"

namespace harness {
namespace {

using Names = std::vector<std::string>;

// The fingerprint versions of these releases.
constexpr uint32_t kRelease060 = 16;
constexpr uint32_t kRelease070 = 19;

bool IsUpTo(const TraceOrigin& origin, uint32_t release) {
  return origin.fingerprint_version != 0 &&
         origin.fingerprint_version <= release;
}

void AddOnce(Names& names, std::string_view name) {
  if (std::ranges::find(names, name) == names.end()) names.emplace_back(name);
}

// Release 0.5.0 had several signatures for one diagnosis of a stall.
void MergeStalls(Names& names) {
  constexpr std::string_view kCatchUp = "progress: no_catch_up.";
  for (std::string& name : names) {
    if (name.starts_with(kCatchUp)) {
      name.replace(0, kCatchUp.size(), "progress: member_behind.");
    } else if (name.starts_with("progress: no_leader.") &&
               name.ends_with(".voters_differ")) {
      name = "progress: no_leader.voters_differ";
    }
  }
}

// Up to release 0.7.0, a subject without `log` had the signatures of one with
// it. A trace does not show which kind its subject is, so it gets both.
void AddStallsWithoutLog(Names& names) {
  constexpr auto kRenamed =
      std::to_array<std::pair<std::string_view, std::string_view>>(
          {{"progress: member_behind.not_replicated.",
            "progress: member_behind.lacks_commands."},
           {"progress: write_unanswered.not_appended",
            "progress: write_unanswered.never_applied"},
           {"progress: read_unanswered.all_committed",
            "progress: read_unanswered.has_leader"}});
  for (const std::string& name : Names(names)) {
    for (const auto& [before, now] : kRenamed) {
      if (!name.starts_with(before)) continue;
      AddOnce(names, std::string(now) + name.substr(before.size()));
    }
  }
}

// An invariant that release 0.6.0 lacked must not precede the violation that
// the trace records.
void IgnoreLaterInvariants(std::string_view violated, Names& ignore) {
  for (const char* name : {"applied_at_most_once", "commits_have_a_quorum",
                           "elections_have_a_quorum"}) {
    AddOnce(ignore, name);
  }
  // That release checked these only with `log`, as it did every protocol
  // invariant.
  const bool had_log =
      !violated.empty() &&
      invariants::ReportedLevel(violated) != invariants::Level::kBlackBox;
  if (had_log) return;
  for (const char* name :
       {"election_safety", "one_vote_per_term", "term_never_retreats"}) {
    AddOnce(ignore, name);
  }
}

// Up to release 0.6.0, all exceptions of a state machine had one signature.
// The invariant replaces it, unless that would hide the recorded violation.
void ReplaceAnyException(std::string_view violated, Names& ignore) {
  constexpr std::string_view kInvariant = "no_machine_failure";
  if (std::erase(ignore, "no_machine_failure: exception") == 0) return;
  if (violated != kInvariant) AddOnce(ignore, kInvariant);
}

}  // namespace

void ConvertOlderSettings(const TraceOrigin& origin, const Setup& setup,
                          SubjectSettings& settings) {
  if (setup.drive >= static_cast<uint64_t>(Drive::kNode)) {
    ReplaceAnyException(origin.violated, settings.ignore);
    return;
  }
  for (Names* names : {&settings.ignore, &settings.known}) {
    MergeStalls(*names);
    if (IsUpTo(origin, kRelease070)) AddStallsWithoutLog(*names);
  }
  if (origin.older_checks ||
      (!origin.violated.empty() && IsUpTo(origin, kRelease060))) {
    IgnoreLaterInvariants(origin.violated, settings.ignore);
  }
}

}  // namespace harness
