#include "raft/cluster/node/loop/campaign_timer.h"

#include <algorithm>

namespace raft {

// The core restarts its timer in every new term, as etcd/raft does. Without
// pre-vote, a member with an outdated log and a shorter timeout would keep all
// others from campaigning.
void CampaignTimer::CountDiscardedTicks() {
  const Raft& core = node_.core();
  if (core.lead() != kNone || core.role() == Role::kLeader) {
    discarded_ = 0;
    outran_in_ = 0;
  } else if (core.term() != term_ || core.vote() != vote_ ||
             core.election_elapsed() != elapsed_) {
    const bool only_term = core.term() != term_ && core.vote() == kNone;
    discarded_ = only_term ? discarded_ + elapsed_ : 0;
  }
  term_ = core.term();
  vote_ = core.vote();
  elapsed_ = core.election_elapsed();
}

// Whether only this member's term stands in the way of a candidate or a leader.
// A leader repeats its messages, so only its first one in a term counts.
bool CampaignTimer::IsAheadOf(const Message& message) const {
  const Raft& core = node_.core();
  switch (message.type) {
    case MessageType::kVote:
    case MessageType::kPreVote:
      return message.term <= core.term() &&
             core.log().IsUpToDate({message.log_term, message.index});
    case MessageType::kApp:
    case MessageType::kHeartbeat:
      return message.term < core.term() && outran_in_ != core.term();
    default:
      return false;
  }
}

// A node that this member does not know as a voter learns its term only from
// rejections. With a longer timeout, it would always campaign or lead in a term
// that this member has already reached. A node that has not received the last
// rejection is not waited for.
void CampaignTimer::OnMessage(const Message& message) {
  constexpr uint64_t kBackoffMax = 64;
  const Raft& core = node_.core();
  if (core.vote() != core.id() || !IsAheadOf(message) ||
      core.tracker().voters().Contains(message.from)) {
    return;
  }
  const bool again = outran_in_ != 0 && message.term > outran_in_;
  backoff_ = again ? std::min(2 * backoff_, kBackoffMax) : 1;
  outran_in_ = core.term();
}

void CampaignTimer::Tick(uint64_t timeouts) {
  CountDiscardedTicks();
  ++elapsed_;
  const Raft& core = node_.core();
  if (core.role() == Role::kLeader) return;
  if (core.term() == outran_in_) timeouts = std::max(timeouts, backoff_);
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
