// Options that the commands share, and the parts of `raftproof run` that
// select and prepare its backends.
#pragma once

#include <CLI/CLI.hpp>
#include <optional>
#include <string>

#include "harness/flags/units.h"
#include "harness/run/campaign.h"
#include "harness/run/campaign_report.h"
#include "harness/trace/backend_flags_command.h"
#include "raft/base/error.h"

namespace harness {

// Adds --minimize-for.
void AddMinimizeTime(CLI::App& command, double& seconds);
// For the program of a state machine.
void AddAllowConstantResults(CLI::App& command, CampaignSpec& spec);

struct StartFlags {
  std::optional<std::string> from;
  std::optional<uint64_t> step;
};

// Sets `spec.backends`, the settings and the start of its runs, and returns the
// usual backend, which the first thread takes over. `flags` must outlive the
// campaign.
raft::Result<const Backend*> PrepareBackends(BackendFlags& flags,
                                             const StartFlags& start,
                                             CampaignSpec& spec);

// The requests and the CPU time so far. REQUIRES: no subject is running.
SubjectStats StatsOf(std::string name, const BackendFlags& flags);

// Stores each trace that has replaced a longer one, and the transcript of each
// violation that is not reproducible.
raft::Result<void> StoreViolations(const std::string& folder,
                                   const CampaignResult& result);

}  // namespace harness
