// Target: the focus of a schedule fuzzer of the core.
#pragma once

#include "harness/fuzz/entry_points.h"
#include "harness/strategy/byte_setup.h"

namespace harness {

// The header that is nearest to `header` and of this target.
Header Pinned(Target target, Header header);

}  // namespace harness
