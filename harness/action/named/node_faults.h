// The faults and calls of drive=node. node_faults.cc has their table.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

#include "harness/action/named/file_sites.h"
#include "harness/action/named/named_action.h"
#include "harness/world/disk/sim_file_system.h"

namespace harness {

// Traces store these numbers.
enum class NodeFault : uint8_t {
  kDiskError = 0,
  kSyncError = 1,
  kSnapshotDiskError = 2,
  kPowerCut = 3,
  kSnapshotError = 4,
  kApplyError = 5,
  kRestoreError = 6,
  kException = 7,
  kStop = 8,
  kPause = 9,
  kSlowApply = 10,
  kSlowAppend = 11,
  kSlowSnapshots = 12,
  kWipedCopy = 13,
  kOlderCopy = 14,
  kForeignMember = 15,
  kUnreadableSnapshot = 16,
  kUnreadableSegment = 17,
  kDamagedChunk = 18,
  kSlowReads = 19,
  kFalseLoss = 20,
  kFlippedBit = 21,
  kZeroedRange = 22,
  kCutFile = 23,
  kMissingFile = 24,
  kTwoDamagedFiles = 25,
  kRottedSnapshot = 26,
  kFileError = 27,
  kFileFault = 28,
  kMissingSnapshot = 29,
};
// Faults come in groups of so many. Random walks and fuzz inputs select from
// the first group, so a new fault does not change the meaning of a stored
// input.
inline constexpr uint64_t kNodeFaults = 16;
// A fault has so many combinations of its parameters, at most.
inline constexpr uint64_t kNodeFaultParameters = 8;
inline constexpr uint64_t kGroupOptions = kNodeFaults * kNodeFaultParameters;

// The `option` of a `fail` action. REQUIRES: parameter < kNodeFaultParameters.
constexpr uint64_t FailOption(NodeFault fault, uint64_t parameter) {
  const auto number = static_cast<uint64_t>(fault);
  return (number / kNodeFaults * kGroupOptions) + (parameter * kNodeFaults) +
         (number % kNodeFaults);
}

// Returns nothing if `option` names no fault.
std::optional<NodeFault> NodeFaultOf(uint64_t option);

// The `effect` of a kFileFault. Traces store these numbers.
enum class FileEffect : uint8_t { kError = 0, kDiskFills = 1, kPowerCut = 2 };

// The `option` of a `call` action. Traces store these numbers.
enum class NodeCall : uint8_t {
  kReadLocally = 0,
  kCapture = 1,
  kGetStatus = 2,
  kWaitForLeader = 3,
  kBlockNextCall = 4,
};

// True if another worker is to interrupt the round of a `ready`, `sync`,
// `apply` or `hear` action.
constexpr bool IsInterrupted(const Action& work) {
  return work.option % 2 == 1;
}
// `worker` is a position in node_fault::kWorkers, and `point` counts from 1.
Action Interrupted(Action work, uint64_t worker, uint64_t point);

// How long a pause or a stall lasts, in ticks of the node's clock.
inline constexpr std::array<uint64_t, kNodeFaultParameters> kStallTicks = {
    1, 2, 3, 5, 8, 12, 14, 24};

namespace node_fault {

constexpr Parameter Whole(std::string_view name, uint64_t first = 0) {
  return {name, &Action::option, kNodeFaults, kNodeFaultParameters, first};
}

inline constexpr std::array<std::string_view, 2> kParts = {"whole",
                                                           "middle_byte"};
inline constexpr std::array<std::string_view, 2> kDifferences = {
    "initial_members", "cluster_id"};

inline constexpr std::array<FileCall, kNodeFaultParameters> kFileCalls = {
    FileCall::kOpen,        FileCall::kWrite,        FileCall::kTruncate,
    FileCall::kPreallocate, FileCall::kSyncData,     FileCall::kRename,
    FileCall::kRemove,      FileCall::kSyncDirectory};
inline constexpr std::array<std::string_view, kFileCalls.size()>
    kFileCallNames = {"open",  "write",  "truncate", "preallocate",
                      "fsync", "rename", "remove",   "sync_directory"};

inline constexpr std::array<std::string_view, 3> kEffects = {
    "error", "disk_fills", "power_cut"};

// In the order of WorkerId.
inline constexpr std::array<std::string_view, 5> kWorkers = {
    "loop", "append", "apply", "snapshot", "read"};

inline constexpr Parameter kKey = {"key", &Action::key};
inline constexpr Parameter kBy = {"by", &Action::option, 2, 8, 0, kWorkers};
inline constexpr Parameter kPoint = {"at_point", &Action::option, 16, 0, 1};
inline constexpr Parameter kOperation = Whole("operation", 1);
inline constexpr Parameter kCall = {.name = "call",
                                    .field = &Action::option,
                                    .stride = kNodeFaults,
                                    .count = kFileCalls.size(),
                                    .choices = kFileCallNames};
inline constexpr Parameter kNthCall = {"nth", &Action::key, 1, 0, 1};
inline constexpr Parameter kEffect = {.name = "effect",
                                      .field = &Action::key,
                                      .stride = kFileSites,
                                      .count = kEffects.size(),
                                      .choices = kEffects};
inline constexpr Parameter kNthAtSite = {"nth", &Action::nth, 1, 0, 1};
inline constexpr Parameter kBit = Whole("bit");
inline constexpr Parameter kFile = Whole("file");
inline constexpr Parameter kSegment = Whole("segment");
inline constexpr Parameter kSevenths = Whole("state_sevenths");
inline constexpr Parameter kTicks = {.name = "ticks",
                                     .field = &Action::option,
                                     .stride = kNodeFaults,
                                     .count = kNodeFaultParameters,
                                     .values = kStallTicks};
inline constexpr Parameter kPeer = {.name = "peer",
                                    .field = &Action::option,
                                    .stride = 2 * kNodeFaults,
                                    .count = kNodeFaultParameters / 2,
                                    .first = 1};
inline constexpr Parameter kDiffersIn = {.name = "differs_in",
                                         .field = &Action::option,
                                         .stride = kNodeFaults,
                                         .count = 2,
                                         .choices = kDifferences};
inline constexpr Parameter kPart = {.name = "part",
                                    .field = &Action::option,
                                    .stride = kNodeFaults,
                                    .count = 2,
                                    .choices = kParts};

}  // namespace node_fault

const ActionTable& NodeFaults();

}  // namespace harness
