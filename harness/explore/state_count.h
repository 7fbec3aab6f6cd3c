// The expected state count and coverage goals of a model, and the searches for
// which they hold.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "harness/explore/explore_options.h"
#include "harness/explore/model.h"
#include "raft/base/error.h"

namespace harness {

struct CountedModel {
  Model searched;   // The file's model, changed by --set.
  Model described;  // The model whose `states` and `semantics` are expected.
  Model stored;     // The file's own model.
};

// Applies `assignments` to the model of a file. Returns the error of Set.
raft::Result<CountedModel> WithAssignments(
    const Model& stored, std::span<const std::string> assignments);

// Replaces the searched model by one with a start. A count from the command
// line then describes that search, and the file's count does not.
void SearchInstead(CountedModel& model, const Model& searched);

struct CountComparison {
  bool fails = false;
  bool matches = false;      // A count is stated for this search, and is right.
  std::string message = {};  // One line, or empty.
};

// Fails only if the count is for this search and for this kCountSemantics.
// REQUIRES: `found` has explored all states of `model.searched`.
CountComparison CompareCount(const CountedModel& model,
                             const Exploration& found);

// Returns the names of the goals that the search had to reach and did not:
// those of --set, or else the file's if this is the file's search. Empty unless
// `found` has explored all states.
std::vector<std::string> MissedGoals(const CountedModel& model,
                                     const Exploration& found);

}  // namespace harness
