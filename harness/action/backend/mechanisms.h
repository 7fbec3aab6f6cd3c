// The mechanisms that follow from a cluster's capabilities and settings. A
// coverage goal applies to the runs that have those which it needs.
#pragma once

#include "harness/world/capabilities.h"
#include "harness/world/setup.h"
#include "invariants/goal_needs.h"

namespace harness {

// On any backend, which may add its own.
invariants::Mechanisms CommonMechanisms(const Setup& setup, Capabilities can);
invariants::Mechanisms CoreMechanisms(const Setup& setup);

}  // namespace harness
