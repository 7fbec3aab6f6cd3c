// A few answers of etcd that cannot all be true, whatever else happened.
//
// Each answer tells the revision of the store, and each change makes it greater
// by one. So two answers often contradict each other where many operations have
// no order; some more do where nobody else can have made a change that they
// speak of (etcd_alibis.h).
#pragma once

#include <vector>

#include "invariants/linearizability/finding.h"

namespace lin::etcd {

// Positions in the part, sorted; as few as it can find. Empty if there are
// none, which proves nothing. REQUIRES: the part is of the model etcd.
std::vector<uint32_t> FindClash(const History& history, Part part);

}  // namespace lin::etcd
