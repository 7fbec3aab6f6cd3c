// Words for the mechanisms that a coverage goal needs.
#pragma once

#include <string>

#include "invariants/milestones.h"

namespace invariants {

// `2 nodes; snapshots`. Empty if the goal applies to every run.
std::string DescribeNeeds(Milestone goal);

}  // namespace invariants
