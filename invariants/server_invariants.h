// The invariants of whole servers. harness/backends/server checks them.
#pragma once

#include <span>

#include "invariants/all.h"

namespace invariants {

// The rows have no `check`.
std::span<const Invariant> ServerInvariants();

}  // namespace invariants
