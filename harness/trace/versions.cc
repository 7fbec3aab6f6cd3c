#include "harness/trace/versions.h"

namespace harness {

const uint32_t kFingerprintVersion = 29;
const uint32_t kOldestComparableVersion = 28;
const uint32_t kOldestComparableNodeVersion = 28;
const uint32_t kOldestComparableSubjectVersion = 4;
const uint32_t kOldestComparableHostLiveness = 8;
const uint32_t kOldestComparableBackgroundReads = 15;
const uint32_t kCountSemantics = 6;

}  // namespace harness
