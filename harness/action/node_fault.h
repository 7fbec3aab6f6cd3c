// The faults that a `fail` action injects with drive=node.
#pragma once

#include <array>
#include <cstdint>

namespace harness {

// The `option` of the action is a NodeFault plus kNodeFaults times a parameter.
// Traces store these numbers.
enum class NodeFault : uint8_t {
  kDiskError = 0,          // The parameter counts file operations to skip.
  kSyncError = 1,          // The same.
  kSnapshotDiskError = 2,  // The same.
  kPowerCut = 3,           // The same.
  kSnapshotError = 4,
  kApplyError = 5,
  kRestoreError = 6,
  kException = 7,
  kStop = 8,
  kPause = 9,  // The parameter indexes kStallTicks, as for the next three.
  kSlowApply = 10,
  kSlowAppend = 11,
  kSlowSnapshots = 12,  // And slow reads of old entries.
  kWipedCopy = 13,      // The parameter selects the peer.
  kOlderCopy = 14,
  kForeignMember = 15,  // The parameter selects the peer and the difference.
};
inline constexpr uint64_t kNodeFaults = 16;
inline constexpr uint64_t kNodeFaultParameters = 8;

// How long a pause or a stall lasts, in ticks of the node's clock.
inline constexpr std::array<uint64_t, kNodeFaultParameters> kStallTicks = {
    1, 2, 3, 5, 8, 12, 14, 24};

}  // namespace harness
