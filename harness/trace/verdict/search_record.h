// SearchRecord: what a search was asked for, and what it did. Every entry point
// fills one in, and only Judge decides whether it has passed.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "harness/action/backend/backend.h"
#include "harness/trace/verdict/coverage_tally.h"

namespace harness {

struct SearchRecord {
  // What was requested.
  bool is_replay = false;              // It needs no action of its own.
  std::vector<std::string> requested;  // Settings and bounds, as `name=value`.
  NoEffect ineffective;  // The requests and properties that cannot take effect.
  bool tests_a_state_machine = false;  // A user's.
  // Only the results of the user's state machine can show a bug of it.
  bool needs_varying_results = false;

  // What happened.
  CoverageTally coverage;
  uint64_t violations = 0;
  std::vector<std::string> unmet;  // Required goals and counts, which fail it.
  std::string nondeterminism;
  std::vector<std::string> doubts;  // Other reasons why it shows nothing.

  // What was left out, besides the goals and checks in `coverage`.
  std::vector<std::string> without;
  std::vector<std::string> restrictions;

  // Why it did not end by itself, or empty.
  std::string stopped = "the search did not finish";
};

// The record of a search in clusters that are drawn with these arguments.
SearchRecord BeginRecord(const Backend& backend,
                         const SubjectSettings& settings,
                         std::span<const std::string> pinned);
// The record of a search in one cluster, which has the settings of `pinned`.
SearchRecord BeginRecord(const Backend& backend, const Cluster& cluster,
                         std::span<const std::string> pinned);

struct SearchVerdict {
  enum class Kind : uint8_t { kInconclusive, kPassed, kFailed };

  Kind kind = Kind::kInconclusive;
  int exit_code = 3;
  std::string reason;  // Why it is inconclusive.
  // The omissions.
  size_t goals = 0;                      // That applied.
  std::vector<std::string> not_reached;  // The user's own goals come first.
  size_t own_goals = 0;                  // Of `goals`, the user's.
  bool lists_only_own_goals = false;     // In OmissionsText.
  std::vector<std::string> ignored;
  MissingInputs missing_inputs;  // These are also in `ignored`.
  std::vector<std::string> without;
  std::vector<std::string> restrictions;
};

SearchVerdict Judge(const SearchRecord& record);

// A paragraph for each kind of omission, each after an empty line.
std::string OmissionsText(const SearchVerdict& verdict, size_t width);

}  // namespace harness
