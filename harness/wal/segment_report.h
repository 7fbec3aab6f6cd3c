// A report on one segment file, apart from the log that it belongs to.
#pragma once

#include <string_view>

#include "harness/wal/log_report.h"
#include "raft/base/error.h"
#include "raft/durable/file_system/file_system.h"

namespace harness {

// Checks the file's records and their checksum chain. A torn tail counts as
// damage if a later segment lies next to the file. Returns kIo if the file
// cannot be read, and kBadBytes if its name does not end in `.wal`.
raft::Result<LogReport> ReportOnSegment(raft::durable::FileSystem& files,
                                        std::string_view path);

}  // namespace harness
