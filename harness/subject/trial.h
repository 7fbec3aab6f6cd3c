// Trial: runs a candidate to find out whether it still has the violation.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "harness/subject/candidate.h"
#include "harness/subject/session.h"
#include "harness/trace/renaming.h"
#include "invariants/view.h"

namespace harness::subject {

struct TrialResult {
  std::optional<invariants::Violation> violation;
  // The actions that had an effect, up to the violation, as they were renamed.
  std::vector<Step> steps;
  // The most messages among which a renaming could choose (see Rename).
  size_t choice = 0;
};

// With `unroll`, a liveness phase in which a safety invariant is violated
// becomes the actions that it consists of.
TrialResult RunTrial(Session& session, const Candidate& candidate,
                     Renaming renaming, bool unroll = false);

}  // namespace harness::subject
