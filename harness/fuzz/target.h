// Target: the focus of a schedule fuzzer of the core.
#pragma once

#include <cstdint>

#include "harness/strategy/byte_setup.h"

namespace harness {

// Which schedules a fuzzer is after. To add one: a case in Pinned, and a
// fuzz_target in BUILD.bazel.
enum class Target : uint8_t { kAny, kAsync, kMembership, kSnapshot };

// The header that is nearest to `header` and of this target.
Header Pinned(Target target, Header header);

}  // namespace harness
