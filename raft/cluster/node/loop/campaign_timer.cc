#include "raft/cluster/node/loop/campaign_timer.h"

namespace raft {

// The core restarts its timer in every new term, as etcd/raft does. Without
// pre-vote, a member with an outdated log and a shorter timeout would keep all
// others from campaigning.
void CampaignTimer::CountDiscardedTicks() {
  const Raft& core = node_.core();
  if (core.lead() != kNone || core.role() == Role::kLeader) {
    discarded_ = 0;
  } else if (core.term() != term_ || core.vote() != vote_ ||
             core.election_elapsed() != elapsed_) {
    const bool only_term = core.term() != term_ && core.vote() == kNone;
    discarded_ = only_term ? discarded_ + elapsed_ : 0;
  }
  term_ = core.term();
  vote_ = core.vote();
  elapsed_ = core.election_elapsed();
}

void CampaignTimer::Tick(uint64_t timeouts) {
  CountDiscardedTicks();
  ++elapsed_;
  const Raft& core = node_.core();
  if (core.role() == Role::kLeader) return;
  // Changing the drawn timeout by whole timeouts keeps its randomness.
  const uint64_t timeout = core.config().election_tick;
  uint64_t drawn = core.drawn_election_timeout();
  const uint64_t jitter = drawn % timeout;
  if (elapsed_ <= timeout) drawn = timeout + jitter;
  if (elapsed_ >= drawn && drawn / timeout < timeouts) drawn += timeout;
  // With the extra timeout, equal timeouts rarely come this far.
  const uint64_t waited = discarded_ + elapsed_;
  if (discarded_ > 0 && core.promise() == 0 && waited >= jitter &&
      (waited - jitter) / timeout > timeouts) {
    drawn = elapsed_;
    discarded_ = elapsed_ = 0;
  }
  node_.SetElectionTimeout(drawn);
}

}  // namespace raft
