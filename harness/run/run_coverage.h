// RunCoverage: what one run could reach, and what it did not check.
#pragma once

#include <string>
#include <vector>

#include "harness/subject/session.h"
#include "harness/trace/subject_settings.h"
#include "harness/world/setup.h"
#include "invariants/goal_needs.h"

namespace harness {

struct RunCoverage {
  invariants::Mechanisms mechanisms = 0;
  // The values of --ignore, and the invariants that were switched off.
  std::vector<std::string> ignored = {};
};

// Of a run of the core's backend.
RunCoverage CoverageOf(const Setup& setup);

// Of the run of a subject or of the threaded node that `session` has just made.
RunCoverage CoverageOf(const Setup& setup, const SubjectSettings& settings,
                       subject::Session& session);

}  // namespace harness
