#include "raft/cluster/node/loop/vote_filter.h"

#include <algorithm>

namespace raft {

void VoteFilter::Tick() {
  if (core_.lead() != kNone) late_ = hold_ticks_ = 0;
  if (hold_ticks_ > 0) --hold_ticks_;
}

bool VoteFilter::HoldsTerm() const {
  return hold_ticks_ > 0 && core_.term() == held_term_;
}

bool VoteFilter::Drops(const Message& message) {
  if (message.term <= core_.term()) {
    CountIfLate(message);
    return false;
  }
  if (message.type != MessageType::kVote) return false;
  const LogEnd log(message.log_term, message.index);
  if (HoldsTerm() && log < late_log_) return true;
  return IsRemoved(message.from, log);
}

// A candidate is a voter of its own membership. If its log ends before what
// this member has applied, and it is no member here, it has missed its removal.
bool VoteFilter::IsRemoved(NodeId id, LogEnd log) const {
  const Index applied = core_.log().applied();
  return core_.tracker().progress().Find(id) == nullptr &&
         log < LogEnd(core_.log().TermOrZero(applied), applied);
}

// A member that has missed a removal takes the terms of the removed candidate.
// A node with a longer log may never hear those terms, and then always comes
// too late. Its timeout is unknown, so the hold doubles each time that it has
// expired. A node whose term does not grow is not waited for. CampaignTimer
// covers the terms of this member's own campaigns.
void VoteFilter::CountIfLate(const Message& message) {
  constexpr uint64_t kLateByChance = 2;  // As in split votes.
  constexpr uint64_t kDoublingsMax = 6;
  const bool campaigns = message.type == MessageType::kVote ||
                         message.type == MessageType::kPreVote;
  const bool led =
      message.term < core_.term() && (message.type == MessageType::kApp ||
                                      message.type == MessageType::kHeartbeat);
  if (!(campaigns || led) || message.term <= late_term_ ||
      core_.vote() == core_.id()) {
    return;
  }
  // A leader has an entry of its own term.
  const LogEnd log =
      led ? LogEnd(message.term, 0) : LogEnd(message.log_term, message.index);
  if (!core_.log().IsUpToDate({.term = log.first, .index = log.second})) return;
  late_term_ = message.term;
  late_log_ = log;
  // Delayed messages can arrive at once, and their sender may be down by then.
  if (hold_ticks_ == 0) ++late_;
  if (late_ <= kLateByChance) return;
  held_term_ = core_.term();
  hold_ticks_ = core_.config().election_tick
                << std::min(late_ - kLateByChance, kDoublingsMax);
}

}  // namespace raft
