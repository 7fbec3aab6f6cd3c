// Makes a history of what clients did, by the rules that are the same for all
// formats.
#pragma once

#include "harness/lin/calls/calls.h"
#include "harness/lin/loaded.h"
#include "harness/lin/rules.h"

namespace harness {

// kBadBytes with file, line and reason if it cannot be a history of its model.
raft::Result<Loaded> Assemble(CallLog log, const Rules& rules);

}  // namespace harness
