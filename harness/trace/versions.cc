#include "harness/trace/versions.h"

namespace harness {

const uint32_t kFingerprintVersion = 27;
const uint32_t kOldestComparableVersion = 27;
const uint32_t kOldestComparableNodeVersion = 27;
const uint32_t kOldestComparableSubjectVersion = 4;
const uint32_t kOldestComparableHostLiveness = 8;
const uint32_t kOldestComparableBackgroundReads = 15;
const uint32_t kCountSemantics = 5;

}  // namespace harness
