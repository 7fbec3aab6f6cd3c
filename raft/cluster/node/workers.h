// Workers: the threads that a node's loop hands work to.
#pragma once

#include "raft/cluster/node/worker.h"

namespace raft {

// `loop` runs the Loop, `apply` runs the state machine, and `pictures` makes
// snapshots. The log has workers of its own.
struct Workers {
  Worker& loop;
  Worker& apply;
  Worker& pictures;
};

}  // namespace raft
