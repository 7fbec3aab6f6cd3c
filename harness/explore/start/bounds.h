// The bounds of a model that need a capability of the backend.
#pragma once

#include "harness/explore/model.h"
#include "harness/world/capabilities.h"
#include "raft/base/error.h"

namespace harness {

// Sets the bounds that a search would ignore to 0. kBadConfig names one of
// them.
raft::Result<void> FitBounds(Model& model, Capabilities can);

}  // namespace harness
