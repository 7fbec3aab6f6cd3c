// The storage faults of the core and of subjects.
#pragma once

#include <array>
#include <cstdint>

#include "harness/action/named/named_action.h"

namespace harness {

// A subject's `fail` actions have options below this number.
inline constexpr uint64_t kStorageFaults = 12;

namespace storage_fault {

inline constexpr std::array<uint64_t, 3> kCounts = {1, 3, 1'000'000};

inline constexpr Parameter kSkip = {"skip", &Action::option, 1, 4};
inline constexpr Parameter kCount = {.name = "count",
                                     .field = &Action::option,
                                     .stride = kSkip.count,
                                     .count = kCounts.size(),
                                     .values = kCounts};
static_assert(kSkip.count * kCount.count == kStorageFaults);

}  // namespace storage_fault

const ActionTable& CoreFaults();
const ActionTable& DiskFaults();  // Of the core with drive=disk.
const ActionTable& SubjectFaults();

}  // namespace harness
