// The expected state count of a model, and the searches for which it holds.
#pragma once

#include <span>
#include <string>

#include "harness/explore/explore_options.h"
#include "harness/explore/model.h"
#include "raft/base/error.h"

namespace harness {

struct CountedModel {
  Model searched;   // The file's model, changed by --set.
  Model described;  // The model whose `states` and `semantics` are expected.
};

// Reads the file `path`, or takes the default model if `path` is empty, and
// applies `assignments`. Returns the error of ReadModel or Set.
raft::Result<CountedModel> ReadCountedModel(
    const std::string& path, std::span<const std::string> assignments);

struct CountComparison {
  bool fails = false;
  std::string message = {};  // One line, or empty.
};

// Fails only if the count is for this search and for this kCountSemantics.
// REQUIRES: `found` has explored all states of `model.searched`.
CountComparison CompareCount(const CountedModel& model,
                             const Exploration& found);

}  // namespace harness
