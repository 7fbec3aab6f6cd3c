// Reads histories of all formats (docs/history-formats.md).
//
//     bytes -> records (record.h) -> calls (calls.h) -> a history (assemble.h)
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "harness/lin/formats/source.h"
#include "harness/lin/loaded.h"
#include "harness/lin/rules.h"

namespace harness {

// What a text shows to be. kBadBytes with file, line and reason.
raft::Result<Loaded> ParseHistory(std::string_view path, std::string_view text,
                                  const Rules& rules = {});

// The same of files, which together are one history: of several the times count
// and not the lines. "-" is the standard input. A folder is a report of etcd's
// robustness tests, or a run of Jepsen. kIo if one cannot be read. With
// `pipes`, a later call can read the same pipes again.
raft::Result<Loaded> ReadHistory(std::span<const std::string> paths,
                                 const Rules& rules = {},
                                 PipeCache* pipes = nullptr);

}  // namespace harness
