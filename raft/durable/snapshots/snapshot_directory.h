// The directory of the snapshot files of a node.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "raft/base/error.h"
#include "raft/durable/file_system/file_system.h"
#include "raft/durable/file_system/paths.h"
#include "raft/types.h"

namespace raft::durable {

// The file in which a member stores its identity, beside its snapshots.
inline constexpr std::string_view kIdentityFile = "identity";

// While one of these files exists, the directory is being replaced by a restore
// or converted to a new cluster, and no member may start on it.
inline constexpr std::string_view kRestoreMarker = "restore-in-progress";
inline constexpr std::string_view kForceMarker = "force-in-progress";

// The name under which a snapshot is received from a peer. It is a left-over.
std::string ReceivedFileName(EntryId end);

// What is in it, without kIdentityFile, kReserveFile and kLostAndFound.
struct SnapshotNames {
  std::vector<EntryId> snapshots;        // By index, the newest first.
  std::vector<std::string> left_overs;   // A crash's: never a snapshot.
  std::vector<std::string> others;       // Not snapshots': left alone.
};

// kIo if `directory` cannot be read.
Result<SnapshotNames> ListSnapshots(FileSystem& files,
                                    std::string_view directory);

// Makes the file of `snapshot`, durably and as a whole; one of the same name is
// replaced. `write_bytes`: as for ReplaceFile. REQUIRES: its index is not 0.
// kBadBytes, before anything is written, if it exceeds kSnapshotBytesMax.
Result<void> SaveSnapshot(FileSystem& files, std::string_view directory,
                          const Snapshot& snapshot,
                          uint64_t write_bytes = kUsualWriteBytes);
// The same for a snapshot with this data, which `head` need not have. It is
// asked for twice: the file begins with its length and checksum. kBadBytes if
// it is not the same both times.
Result<void> SaveSnapshot(FileSystem& files, std::string_view directory,
                          const Snapshot& head, const Pieces& data,
                          uint64_t write_bytes = kUsualWriteBytes);
// The same without a limit. Only a SnapshotReader reads every such file.
Result<void> SaveSnapshotOfAnySize(FileSystem& files,
                                   std::string_view directory,
                                   const Snapshot& head, const Pieces& data);
// Reads `data` once, and returns the bytes of its snapshot file, which read it
// again. `data` outlives them. They fail with kBadBytes if it has changed.
Result<Pieces> SnapshotFileOf(const Snapshot& head, const Pieces& data);
// The same, and sets `file_bytes` to the size of the file.
Result<Pieces> SnapshotFileOf(const Snapshot& head, const Pieces& data,
                              uint64_t& file_bytes);

// Reads the snapshot that ends at `end`. kIo, or kBadBytes if it is damaged;
// both name the file.
Result<SnapshotPtr> LoadSnapshot(FileSystem& files, std::string_view directory,
                                 EntryId end);

// Makes durable what is there of the snapshots that end at `ends`, with their
// names. (SaveSnapshot has done that; etcd, killed in between, has not.)
Result<void> SyncSnapshots(FileSystem& files, std::string_view directory,
                           std::span<const EntryId> ends);

// Lets the snapshots that end at `ends` count no more, durably, and keeps their
// bytes for an operator, in files whose names go on with ".broken".
Result<void> SetAsideSnapshots(FileSystem& files, std::string_view directory,
                               std::span<const EntryId> ends);

// Removes the snapshot that ends at `end`; may come back after a crash.
Result<void> RemoveSnapshot(FileSystem& files, std::string_view directory,
                            EntryId end);

// Makes `directory` if it is not there, durably.
Result<void> MakeSnapshotDirectory(FileSystem& files,
                                   std::string_view directory);

}  // namespace raft::durable
