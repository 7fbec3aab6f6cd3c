// Finds a member's store in the layout that its flags do not select.
#pragma once

#include "raft/base/error.h"
#include "raft/example/kv_server/server/flags.h"

namespace kv {

// kBadConfig if this start would create an empty store next to an existing one
// of the same member, because --compat was added or dropped. Changes nothing.
raft::Result<void> CheckForOtherStore(const Flags& flags);

// kBadConfig if this start would run a copy from `raftproof wal cut` as an
// ordinary member, or force a cluster from another log beside the copy. Changes
// nothing.
raft::Result<void> CheckCopiedLog(const Flags& flags);

}  // namespace kv
