// Counts a node's files, for the invariant resources_are_bounded.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "harness/world/disk/sim_file_system.h"
#include "invariants/facts.h"
#include "raft/types.h"

namespace harness {

inline constexpr std::string_view kLogDirectory = "log";
inline constexpr std::string_view kSnapshotDirectory = "snapshots";

// What a storage may keep once it has pruned its files.
struct Retention {
  uint64_t snapshots = 0;
  raft::Index first_index = 0;  // The log is needed from here on, at least.
};

// Appends the counts of open and temporary files to `resources`. With a
// `retention`, also those of snapshot files and obsolete segments.
void MeasureDisk(const SimFileSystem& files,
                 const std::optional<Retention>& retention,
                 std::vector<invariants::Resource>& resources);

}  // namespace harness
