// Decides a history of etcd by its revisions.
//
// The revisions order the completed operations (etcd_timeline.h), so only the
// writers of the gaps are open. A filter removes most of their candidates
// (etcd_gap_filter.h), and a depth-first search chooses among the rest.
#pragma once

#include "invariants/linearizability/finding.h"

namespace lin::etcd {

// kNot comes with a reason and without a conflict. kUndecided if the budget
// ends, or if the verdict depends on the order of lease operations.
// REQUIRES: the part is of the model etcd.
Finding SearchRevisions(const History& history, Part part,
                        const Budget& budget);

}  // namespace lin::etcd
