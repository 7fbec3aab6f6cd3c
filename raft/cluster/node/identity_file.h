// The file in which a DiskLog keeps the ids of its member.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "raft/base/error.h"
#include "raft/cluster/node/identity_record.h"
#include "raft/durable/disk_storage/disk_storage.h"
#include "raft/durable/file_system/file_system.h"

namespace raft {

std::string IdentityPath(std::string_view snapshot_directory);

// Returns the file's contents, or nothing for a log that has no such file.
//
// If there is no log yet, it creates an empty file first, so that a crash
// cannot make a new log look like one of release 0.3.0; `created` is then set.
// kBadState if the file holds ids but the log is gone, or if a recovery
// (recovery.h) is unfinished. An unfinished repair is finished.
Result<std::optional<std::string>> OpenIdentityFile(
    durable::FileSystem& files, const durable::DiskOptions& options,
    bool& created);
// Removes the file that was just created, unless there is a log by now.
void UndoIdentityFile(durable::FileSystem& files,
                      const durable::DiskOptions& options);

// For a recovery, which replaces the ids: returns an empty record if the file
// in the snapshot `directory` is missing or damaged.
Result<IdentityRecord> ReadIdentityRecord(durable::FileSystem& files,
                                          std::string_view directory);

}  // namespace raft
