// The cluster of a stored fuzz input that begins with a seed. This is a stored
// format: it never changes, and leaves every newer option at its first value.
#pragma once

#include <span>

#include "harness/action/backend/cluster.h"
#include "harness/world/random.h"
#include "harness/world/setup.h"

namespace harness {

// The golden fingerprints of the core use it too.
Setup SeededSetup(Random& random);

// `options` are the threaded node's. The setup is still that of the core.
Cluster SeededCluster(std::span<const Option> options, Random& random);

}  // namespace harness
