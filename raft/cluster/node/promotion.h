// The check before a learner becomes a voter. A voter that is far behind delays
// every commit that needs it, and the cluster cannot commit its removal either.
#pragma once

#include "raft/base/error.h"
#include "raft/raw_node.h"
#include "raft/types.h"

namespace raft {

// Succeeds if `learner` has acknowledged every entry up to `committed`. Pass
// the leader's status, and its commit index at the time of the request: under
// load, a healthy learner is often a little behind the current one.
//
// kUnavailable if the learner is behind, so that a later check may succeed.
// kBadState if the status is not a leader's, or `learner` is not a learner.
Result<void> CheckPromotion(const Status& status, NodeId learner,
                            Index committed);
// The same, and kUnavailable unless the leader `can_dial` the learner. A
// learner that only dials out catches up from the log, but never receives a
// snapshot. With HttpTransport, pass PeerStatus::heard.
Result<void> CheckPromotion(const Status& status, NodeId learner,
                            Index committed, bool can_dial);

}  // namespace raft
