// The faults that a `fail` action injects with drive=node.
#pragma once

#include <array>
#include <cstdint>
#include <optional>

namespace harness {

// The `option` of the action holds a NodeFault and a parameter: see FailOption.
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
  kOlderCopy = 14,      // Of the directory, or else of a state on disk.
  kForeignMember = 15,  // The parameter selects the peer and the difference.
  // Reads of a file fail until the process ends.
  kUnreadableSnapshot = 16,  // The newest. Odd parameter: only its middle byte.
  kUnreadableSegment = 17,   // The parameter selects the segment.
  kDamagedChunk = 18,  // The next to arrive. The parameter selects the bit.
  kSlowReads = 19,     // The parameter indexes kStallTicks.
  kFalseLoss = 20,  // The next snapshot or chunk that arrives is reported lost.
  // These kill the process and damage a file, which the parameter selects. The
  // next start is with a repair.
  kFlippedBit = 21,
  kZeroedRange = 22,
  kCutFile = 23,
  kMissingFile = 24,
  // Two of the four above, on files other than `synced`.
  kTwoDamagedFiles = 25,
  // Until the process ends or replaces it, the newest snapshot has a flipped
  // bit when it is read for a peer. The parameter selects the bit.
  kRottedSnapshot = 26,
};
// Faults come in groups of so many. Random walks and fuzz inputs select from
// the first group, so a new fault does not change the meaning of a stored
// input.
inline constexpr uint64_t kNodeFaults = 16;
inline constexpr uint64_t kNodeFaultParameters = 8;
inline constexpr uint64_t kGroupOptions = kNodeFaults * kNodeFaultParameters;

// REQUIRES: parameter < kNodeFaultParameters.
constexpr uint64_t FailOption(NodeFault fault, uint64_t parameter) {
  const auto number = static_cast<uint64_t>(fault);
  return (number / kNodeFaults * kGroupOptions) + (parameter * kNodeFaults) +
         (number % kNodeFaults);
}

// Returns nothing if `option` names no fault.
constexpr std::optional<NodeFault> NodeFaultOf(uint64_t option) {
  const uint64_t number =
      (option / kGroupOptions * kNodeFaults) + (option % kNodeFaults);
  if (number > static_cast<uint64_t>(NodeFault::kRottedSnapshot)) return {};
  return static_cast<NodeFault>(number);
}

constexpr uint64_t FaultParameterOf(uint64_t option) {
  return option % kGroupOptions / kNodeFaults;
}

// How long a pause or a stall lasts, in ticks of the node's clock.
inline constexpr std::array<uint64_t, kNodeFaultParameters> kStallTicks = {
    1, 2, 3, 5, 8, 12, 14, 24};

}  // namespace harness
