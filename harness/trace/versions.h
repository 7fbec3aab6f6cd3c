// The versions of recorded behaviour. ci/refresh raises them in versions.cc, so
// that a new version recompiles one unit.
#pragma once

#include <cstdint>

namespace harness {

// NOLINTBEGIN(readability-identifier-naming): constants, but not constexpr.

// Changes whenever a seed gives another run, or the same configuration and
// actions give other fingerprints or coverage counts.
extern const uint32_t kFingerprintVersion;

// The oldest version in which the same configuration and actions gave today's
// fingerprints: for the core, the threaded node, a subject, and the liveness
// phase of a subject.
extern const uint32_t kOldestComparableVersion;
extern const uint32_t kOldestComparableNodeVersion;
extern const uint32_t kOldestComparableSubjectVersion;
extern const uint32_t kOldestComparableHostLiveness;
// The same for the core, if its storage can defer a read.
extern const uint32_t kOldestComparableBackgroundReads;

// Changes whenever the state count of a model may have changed.
extern const uint32_t kCountSemantics;

// NOLINTEND(readability-identifier-naming)

}  // namespace harness
