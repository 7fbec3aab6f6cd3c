// CoverageTally: what many runs could have reached, and what they did not
// check.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/action/host.h"
#include "harness/action/timeline.h"
#include "harness/action/workload_counts.h"
#include "harness/world/world.h"
#include "invariants/goal_needs.h"
#include "invariants/milestones.h"

namespace harness {

// Of one run or exploration, without the prefix that it started from.
struct RunCoverage {
  invariants::Mechanisms mechanisms = 0;
  std::vector<std::string> ignored = {};  // The checks that were switched off.
  std::vector<Measurement> measurements = {};
  uint64_t actions = 0;
  uint64_t applied = 0;    // The actions that had an effect.
  uint64_t histories = 0;  // That were checked for linearizability.
  uint64_t undecided = 0;  // Histories.
  invariants::Milestones reached = {};
  std::map<std::string, uint64_t> user_goals = {};  // See UserGoals.
  bool skipped_liveness = false;  // Although it ended by itself.
  // Of a user's state machine, with the prefix.
  std::optional<WorkloadCounts> workload = std::nullopt;
  std::optional<MissingInputs> missing_inputs = std::nullopt;
};

// Sets all but `skipped_liveness`, with the counts of the world's record.
RunCoverage CoverageOf(const World& world);

class CoverageTally {
 public:
  void Add(const RunCoverage& run);
  void Merge(const CoverageTally& other);

  uint64_t applied() const { return applied_; }
  uint64_t histories() const { return histories_; }
  uint64_t undecided() const { return undecided_; }
  const std::optional<WorkloadCounts>& workload() const { return workload_; }
  // The actions of the runs to which `goal` applied.
  uint64_t ActionsOf(invariants::Milestone goal) const {
    return actions_[static_cast<size_t>(goal)];
  }
  // The names of the goals that applied to some run and that no run reached.
  std::vector<std::string> NotReached() const { return Goals(false); }
  std::vector<std::string> Reached() const { return Goals(true); }
  // The number of goals that applied to some run.
  size_t Applicable() const;
  // The sums of RunCoverage::user_goals.
  const std::map<std::string, uint64_t>& user_goals() const {
    return user_goals_;
  }
  // The invariants and signatures that some run did not check or report.
  const std::set<std::string>& ignored() const { return ignored_; }
  // The runs that have reported which checks had input.
  uint64_t runs_with_inputs() const { return runs_with_inputs_; }
  // The checks that had their input in no run.
  MissingInputs missing_inputs() const {
    return missing_inputs_.value_or(MissingInputs());
  }

  // The values of one Measurement over all runs.
  struct Distribution {
    std::string name;
    uint64_t count = 0;
    uint64_t sum = 0;
    uint64_t median = 0;
    uint64_t p99 = 0;
    uint64_t max = 0;
  };
  std::vector<Distribution> Distributions() const;

 private:
  std::vector<std::string> Goals(bool reached) const;
  void AddWorkload(const std::optional<WorkloadCounts>& counts);
  void AddMissingInputs(const std::optional<MissingInputs>& missing);

  uint64_t applied_ = 0;
  uint64_t histories_ = 0;
  uint64_t undecided_ = 0;
  uint64_t runs_with_inputs_ = 0;
  std::array<uint64_t, invariants::kMilestones> actions_ = {};
  invariants::Milestones reached_;
  std::map<std::string, uint64_t> user_goals_;
  std::set<std::string> ignored_;
  std::optional<MissingInputs> missing_inputs_;
  std::optional<WorkloadCounts> workload_;
  std::map<std::string, std::vector<uint64_t>> measured_;
};

// The measurements, and the counts of the user's state machine and goals. May
// be empty.
std::string MeasurementsText(const CoverageTally& tally);

}  // namespace harness
