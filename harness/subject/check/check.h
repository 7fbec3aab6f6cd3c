// Checks an adapter against the protocol, in short scenarios with few faults.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "harness/action/backend/cluster.h"
#include "harness/backends/subject/process/child_subject.h"
#include "harness/backends/subject/subject_backend.h"
#include "raft/base/error.h"

namespace harness::subject {

struct CheckResult {
  enum class Verdict : uint8_t { kPassed, kFailed, kSkipped };
  std::string name;
  Verdict verdict = Verdict::kPassed;
  std::string detail;  // What was checked, what is wrong, or why it is skipped.
};

// Runs each scenario twice in one process, and once more in a new one. Calls
// `report` with each result, and returns the subject's name. An error means
// that the subject did not get through `hello`, or that `settings` are invalid.
raft::Result<std::string> CheckSubject(
    const ChildOptions& options, const SubjectSettings& settings,
    const std::function<void(const CheckResult&)>& report);

// Returns the `failure` of the backend's last run, preceded by the mistake that
// probably caused it. Empty if there is neither a failure nor a sure mistake.
std::string WithStatusMistake(const SubjectBackend& backend,
                              const std::string& failure);

}  // namespace harness::subject
