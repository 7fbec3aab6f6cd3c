// The watch events of a report of etcd's robustness tests.
#pragma once

#include "harness/lin/calls/calls.h"
#include "harness/lin/formats/source.h"
#include "harness/lin/rules.h"

namespace harness {

// Adds the events of a `watch.json`, the last of CallLog::files, to
// CallLog::watched. Errors name the file and the line.
raft::Result<void> ReadWatchEvents(Source& source, const Rules& rules,
                                   CallLog& log);

}  // namespace harness
