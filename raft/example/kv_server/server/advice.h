// The next step for an operator whose member cannot use its files
// (docs/recovery.md).
#pragma once

#include "raft/base/error.h"
#include "raft/example/kv_server/server/flags.h"

namespace kv {

// Adds advice if the device has failed a read, or the log is another member's.
raft::Error WithAccessAdvice(raft::Error error);

// Adds advice to the error of a start or a repair. It advises a repair only if
// that would be accepted, and changes no file.
raft::Error WithAdvice(const Flags& flags, raft::Error error);

}  // namespace kv
