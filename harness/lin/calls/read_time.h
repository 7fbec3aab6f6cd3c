// Reads the times of calls.
#pragma once

#include "harness/lin/calls/calls.h"
#include "harness/lin/formats/record.h"

namespace harness {

// Reads a time with CallLog::positions. At the first fraction, it lengthens the
// times of the log's calls and of `current`, the call that is being read.
raft::Result<lin::Time> ReadTime(const Datum& datum, CallLog& log,
                                 Call& current);

}  // namespace harness
