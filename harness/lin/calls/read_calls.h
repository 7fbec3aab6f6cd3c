// Finds out how a file is written, and reads the calls in it.
#pragma once

#include "harness/lin/calls/calls.h"
#include "harness/lin/formats/source.h"
#include "harness/lin/rules.h"

namespace harness {

// Adds the calls of a file, the last of CallLog::files. `joined`: there are
// others, so that only times say what came first. kBadBytes with file, line and
// reason.
raft::Result<void> ReadCalls(Source& source, bool joined, const Rules& rules,
                             CallLog& log);

}  // namespace harness
