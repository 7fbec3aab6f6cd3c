// Runs SQLite on a raft::durable::FileSystem, so that tests can cut its power.
#pragma once

#include <sqlite3.h>

#include <memory>

#include "raft/durable/file_system/file_system.h"

namespace sqlite_example {

// Returns a VFS that stays registered while it is shared. It serves one thread
// and one database in WAL mode, without temporary files, and syncs no more than
// SQLite's Unix VFS does.
std::shared_ptr<sqlite3_vfs> MakeVfs(
    std::unique_ptr<raft::durable::FileSystem> files);

}  // namespace sqlite_example
