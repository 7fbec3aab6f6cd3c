// A leader sends MsgTimeoutNow only to a node that has acknowledged its whole
// log, and as soon as that node has (Raft thesis §3.10). Checked in the atomic
// I/O mode, where a message leaves in the step that causes it.
#pragma once

#include <optional>

#include "invariants/ghost.h"
#include "invariants/view.h"

namespace invariants {

std::optional<Violation> TransfersFollowTheLog(const Step& step,
                                               const Ghost& ghost);

}  // namespace invariants
