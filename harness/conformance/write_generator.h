// Random writes that a node could issue.
#pragma once

#include "harness/conformance/expected_log.h"
#include "harness/conformance/log_contents.h"
#include "harness/world/random.h"
#include "raft/types.h"

namespace harness::conformance {

// The first write of LogCheckMembers().
LogWrite InitialWrite();
// Equal arguments give equal snapshots.
raft::Snapshot TestSnapshot(raft::EntryId end);
// Returns a write that follows `log`, and keeps the entries up to `committed`.
LogWrite DrawWrite(Random& random, const LogContents& log,
                   raft::Index committed);

}  // namespace harness::conformance
