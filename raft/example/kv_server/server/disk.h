// Where a server keeps its log and its snapshots.
#pragma once

#include <filesystem>
#include <memory>
#include <span>

#include "raft/base/error.h"
#include "raft/base/logger.h"
#include "raft/cluster/node/log_store.h"
#include "raft/durable/disk_storage/disk_storage.h"
#include "raft/example/kv_server/server/flags.h"
#include "raft/example/kv_server/service/report.h"
#include "raft/raw_node.h"

namespace kv {

// With those above it, and their names durable.
raft::Result<void> MakeDirectories(const std::filesystem::path& path);

// The directories and options of the member's log, with or without --compat.
raft::durable::DiskOptions DiskOptionsOf(const Flags& flags, bool compatible);

// Opens what is below flags.data, or makes it: log/ and snap/ of a directory
// kv-ID, or raftexample-ID and raftexample-ID-snap. `counters`, which outlives
// it, counts how long the disk takes. An error names the file. A new log is
// born with `founders`.
raft::Result<std::unique_ptr<raft::LogStore>> OpenLog(
    const Flags& flags, std::span<const raft::Peer> founders,
    Counters& counters, raft::Logger& logger);

// `old files of 1.5 MiB are in DIRECTORY`, after a repair or a force.
std::string SetAsideText(const std::string& directory);

}  // namespace kv
