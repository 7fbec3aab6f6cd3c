// CoverageTally: what many runs could have reached, and what they did not
// check.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/run/run.h"
#include "invariants/milestones.h"

namespace harness {

class CoverageTally {
 public:
  void Add(const RunResult& run);

  // The actions of the runs to which `goal` applied.
  uint64_t ActionsOf(invariants::Milestone goal) const {
    return actions_[static_cast<size_t>(goal)];
  }
  // The names of the goals that applied to some run and that no run reached.
  std::vector<std::string> NotReached() const;
  // The number of goals that applied to some run.
  size_t Applicable() const;
  // The sums of RunResult::user_goals.
  const std::map<std::string, uint64_t>& user_goals() const {
    return user_goals_;
  }
  // The invariants and signatures that some run did not check or report.
  const std::set<std::string>& ignored() const { return ignored_; }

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
  std::array<uint64_t, invariants::kMilestones> actions_ = {};
  invariants::Milestones reached_;
  std::map<std::string, uint64_t> user_goals_;
  std::set<std::string> ignored_;
  std::map<std::string, std::vector<uint64_t>> measured_;
};

// Returns the measurements, the goals that were not reached, and the ignored
// checks, a paragraph each. Empty if there are none.
std::string TextOf(const CoverageTally& tally, size_t width);

}  // namespace harness
