// What the invariants are shown of a message that is delivered.
#pragma once

#include "invariants/view.h"
#include "raft/types.h"

namespace harness {

invariants::Delivered FactsOf(const raft::Message& message);

}  // namespace harness
