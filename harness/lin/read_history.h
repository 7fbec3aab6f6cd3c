// Reads histories of all formats (docs/history-formats.md).
//
//     bytes -> records (record.h) -> calls (calls.h) -> a history (assemble.h)
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "harness/lin/loaded.h"
#include "harness/lin/rules.h"

namespace harness {

// What a text shows to be. kBadBytes with file, line and reason.
raft::Result<Loaded> ParseHistory(std::string_view path, std::string_view text,
                                  const Rules& rules = {});

// The same of files, which together are one history: of several the times count
// and not the lines. "-" is the standard input. A folder stands for the logs of
// the clients in it, `client-*/operations.json`. kIo if one cannot be read.
raft::Result<Loaded> ReadHistory(std::span<const std::string> paths,
                                 const Rules& rules = {});

}  // namespace harness
