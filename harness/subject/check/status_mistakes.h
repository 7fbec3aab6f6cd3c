// Recognizes mistakes in an adapter's statuses that look like bugs of its Raft.
#pragma once

#include <string>

#include "harness/subject/session.h"

namespace harness::subject {

// Returns the `failure` of the session's last run, preceded by the mistake that
// probably caused it. Empty if there is neither a failure nor a sure mistake.
std::string WithStatusMistake(const Session& session,
                              const std::string& failure);

}  // namespace harness::subject
