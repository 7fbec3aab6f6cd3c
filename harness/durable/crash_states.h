// All that a power cut may leave of a simulated file system, one by one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <vector>

#include "harness/world/disk/sim_file_system.h"
#include "raft/base/fingerprint.h"

namespace harness {

// Which of the writes that no sync covers a power cut may leave.
enum class Survivors : uint8_t {
  kAny,
  // All that were made. With a cut after each call that is a prefix, as ordered
  // file systems leave it.
  kAll,
};

// Calls `each` with each different file system that a power cut may leave of
// `files`, until it returns false. Returns how many ways there were, alike ones
// included.
template <typename Each>
uint64_t ForEachCrashState(const SimFileSystem& files, const Each& each,
                           Survivors survivors = Survivors::kAny) {
  if (survivors == Survivors::kAll) {
    SimFileSystem crashed = files;
    crashed.ClearFault();
    crashed.Crash(files.SeenChoices());
    each(crashed);
    return 1;
  }
  const std::vector<uint32_t> limits = files.CrashChoices();
  std::vector<uint32_t> choices(limits.size(), 0);
  std::set<uint64_t> seen;
  uint64_t ways = 0;
  while (true) {
    ++ways;
    SimFileSystem crashed = files;
    crashed.ClearFault();
    crashed.Crash(choices);
    raft::Fingerprint fingerprint;
    crashed.AddTo(fingerprint);
    if (seen.insert(fingerprint.Get()).second && !each(crashed)) return ways;
    size_t i = 0;
    while (i < limits.size() && ++choices[i] == limits[i]) choices[i++] = 0;
    if (i == limits.size()) return ways;
  }
}

}  // namespace harness
