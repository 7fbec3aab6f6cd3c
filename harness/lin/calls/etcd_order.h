// The order in which etcd did things, by the revisions that it told.
#pragma once

#include <vector>

#include "harness/lin/calls/calls.h"
#include "invariants/linearizability/model.h"

namespace harness {

// Indexes of the operations, in an order that is worth trying first: by their
// revisions, and writes of unknown outcome where one must have been: where
// a read or a watch saw their effect. Empty if
// the revisions show none. REQUIRES: nothing is wrong with the history for the
// model `etcd`.
std::vector<uint32_t> OrderByRevision(lin::History& history,
                                      const lin::Model& model,
                                      const WatchedWrites& watched = {});

}  // namespace harness
