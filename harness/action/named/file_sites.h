// File sites: the places at which a threaded node uses its files.
//
// A site is a kind of call, on a kind of file, by one thread. A search aims
// faults at sites, because counting operations seldom hits a rare one.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>
#include <utility>

#include "harness/action/action.h"
#include "harness/action/named/named_action.h"
#include "harness/world/disk/sim_file_system.h"

namespace harness {

// Traces store these numbers.
enum class FileKind : uint8_t {
  kSegment = 0,
  kNewSegment = 1,  // Under its temporary name.
  kSnapshot = 2,
  kNewSnapshot = 3,
  kReceivedSnapshot = 4,
  kIdentity = 5,
  kSynced = 6,
  kTail = 7,
  kReserve = 8,
  kLogDirectory = 9,
  kSnapshotDirectory = 10,
  kWorkload = 11,  // Any file of a workload's own state or log.
  kOther = 12,
};

namespace file_site {

// In the orders of FileCall and FileKind.
inline constexpr auto kCalls = std::to_array<std::string_view>(
    {"open", "size", "read", "write", "truncate", "preallocate", "fsync",
     "lock", "stat", "rename", "remove", "list", "mkdir", "sync_directory"});
inline constexpr auto kFiles = std::to_array<std::string_view>(
    {"segment", "new_segment", "snapshot", "new_snapshot", "received_snapshot",
     "identity", "synced", "tail", "reserve", "log_directory",
     "snapshot_directory", "workload", "other"});
// The caller of Start or Stop, and then the order of WorkerId.
inline constexpr auto kThreads = std::to_array<std::string_view>(
    {"caller", "loop", "append", "apply", "snapshot", "read"});
static_assert(kCalls.size() ==
              std::to_underlying(FileCall::kSyncDirectory) + 1);
static_assert(kFiles.size() == std::to_underlying(FileKind::kOther) + 1);

// The number of a site is the lowest part of the `key` of its fault.
inline constexpr Parameter kCall = {"call", &Action::key, 1, kCalls.size(),
                                    0,      kCalls};
inline constexpr Parameter kFile = {
    "file", &Action::key, kCalls.size(), kFiles.size(), 0, kFiles};
inline constexpr Parameter kThread = {
    "thread", &Action::key, kFile.stride* kFile.count, kThreads.size(),
    0,        kThreads};

}  // namespace file_site

inline constexpr uint64_t kFileSites =
    file_site::kThread.stride * file_site::kThread.count;

// `thread` is a position in file_site::kThreads.
constexpr uint64_t FileSite(FileCall call, FileKind file, uint64_t thread) {
  return std::to_underlying(call) +
         (std::to_underlying(file) * file_site::kFile.stride) +
         (thread * file_site::kThread.stride);
}

}  // namespace harness
