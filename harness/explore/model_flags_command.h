// The options of `raftproof explore` that determine the searched model.
#pragma once

#include <atomic>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/explore/start/from_runs.h"
#include "harness/explore/state_count.h"
#include "harness/trace/backend_flags_command.h"
#include "raft/base/error.h"

namespace harness {

struct ModelFlags {
  std::string model;  // A path, or empty.
  std::vector<std::string> set;
  std::optional<std::string> from;
  std::optional<uint64_t> step;
  FromRuns from_runs;
  BackendFlags subject;
};

// Reads the files and starts the subject. An error is the user's to correct.
raft::Result<CountedModel> ModelToSearch(ModelFlags& flags,
                                         const std::atomic<bool>* interrupted);

}  // namespace harness
