// Options that the commands share, and the parts of `raftproof run` that only
// subjects need.
#pragma once

#include <CLI/CLI.hpp>
#include <optional>
#include <string>

#include "harness/backends/subject/flags.h"
#include "harness/backends/subject/session.h"
#include "harness/flags/units.h"
#include "harness/run/campaign.h"
#include "harness/run/campaign_report.h"
#include "raft/base/error.h"

namespace harness {

// `seconds` stays empty if the option is not given.
inline void AddWatchdogOption(CLI::App& command,
                              std::optional<double>& seconds) {
  command
      .add_option("--watchdog", seconds,
                  "report an endless loop after this much CPU time without a "
                  "finished action, like 30s or 5m; default 10s, more for "
                  "millions of actions and under sanitizers")
      ->transform(Time());
}

// Adds --minimize-for.
void AddMinimizeTime(CLI::App& command, double& seconds);

// A plain `raftproof run` runs raft::Node for one seed in this many.
inline constexpr uint64_t kNodeSeedsOneIn = 16;

// Selects the built-in subject for all runs if `spec` sets drive=node, and for
// a share of the seeds if neither `spec` nor --nodes narrows the campaign.
void ChooseBuiltInRuns(subject::Flags& flags, bool has_nodes,
                       CampaignSpec& spec);

// Starts the subject, checks the options against it, and sets `spec.subject`.
// Returns the subject's name. `flags` must outlive the campaign.
raft::Result<std::string> PrepareSubject(subject::Flags& flags,
                                         CampaignSpec& spec);

// The requests and the CPU time so far. REQUIRES: no subject is running.
SubjectStats StatsOf(std::string name, const subject::Flags& flags);

// Sorts black-box violations first. Stores the shortest trace of each
// violation, and the transcript of each that is not reproducible.
raft::Result<void> StoreSubjectViolations(const std::string& folder,
                                          CampaignResult& result);

// Returns what ReproduceCommand lacks for a run of --subject, or nothing.
std::string SubjectArguments(const subject::Flags& flags,
                             const CampaignSpec& spec);

}  // namespace harness
