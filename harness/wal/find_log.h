// Where the logs of nodes are, and from where on a node reads its own.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "raft/base/error.h"
#include "raft/durable/file_system/file_system.h"
#include "raft/types.h"

namespace harness {

struct NodeFiles {
  std::string log;        // A directory.
  std::string snapshots;  // The same; empty if nobody has said where it is.
};

// `directory`, or in it wal/ or log/, and snap/, where it is that of a node.
// `snapshots`, unless it is empty, is what somebody has said.
raft::Result<NodeFiles> FindLog(raft::durable::FileSystem& files,
                                std::string_view directory,
                                std::string_view snapshots);

// How many directories below the given one FindNodes looks.
inline constexpr int kNodeDepthMax = 8;

// The directories of logs and nodes at and below `directory`, by name. Returns
// `directory` if there are none, so that ReportOn explains what is missing. kIo
// if a directory cannot be listed. Adds the directories below the depth limit
// to `unsearched`.
raft::Result<std::vector<std::string>> FindNodes(
    raft::durable::FileSystem& files, std::string_view directory,
    std::vector<std::string>* unsearched = nullptr);

// The index of the oldest snapshot in `snapshots` that `log` may lead on from.
// Without any (or if that is empty), what its first segment begins behind.
raft::Result<raft::Index> OldestSnapshot(raft::durable::FileSystem& files,
                                         std::string_view log,
                                         std::string_view snapshots);

}  // namespace harness
