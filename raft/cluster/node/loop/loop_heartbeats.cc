// What a node adds to the core's heartbeat responses: its lease promise, and
// the condition of its disk.
#include "raft/cluster/node/loop.h"
#include "raft/cluster/node/loop/lease_promise.h"

namespace raft {

void Loop::AddToHeartbeatResponse(Message& response) const {
  StatePromise(OwnPromise(options_, log_), response);
  health_.ReportIn(response);
}

void Loop::TakeHeartbeatResponse(Message& response) {
  if (core().uses_leases()) {
    LimitToStatedPromise({options_.config.election_tick, options_.tick},
                         response);
  }
  health_.OnHeartbeatResponse(response);
}

// Once the promises of earlier runs have expired, a restart need not keep them.
void Loop::TickHealthAndPromise() {
  health_.Tick();
  campaign_timer_.Tick(identity_.DefersToRecovery()
                           ? kUnlimited
                           : health_.TimeoutsBeforeCampaign());
  if (now_ == options_.config.earlier_promise) {
    identity_.SetPromise(OwnPromise(options_, log_));
  }
}

}  // namespace raft
