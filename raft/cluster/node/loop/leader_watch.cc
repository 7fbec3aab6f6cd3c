#include "raft/cluster/node/loop/leader_watch.h"

namespace raft {

// A stopped node may have a broken driver.
void LeaderWatch::Report() {
  const NodeId leader = loop_.stopped ? kNone : loop_.core().lead();
  const Term term = loop_.stopped ? term_ : loop_.core().term();
  const bool changed = leader != leader_ || (leader != kNone && term != term_);
  leader_ = leader;
  term_ = term;
  if (changed && loop_.options.on_leader_change != nullptr) {
    loop_.options.on_leader_change(leader, term);
  }
  std::erase_if(waiting_, [&](const auto& waiter) {
    if (!loop_.calls.Has(waiter.first)) return true;
    if (leader == kNone) return false;
    *waiter.second = leader;
    loop_.calls.Give(waiter.first, {.outcome = Outcome::kApplied});
    return true;
  });
}

}  // namespace raft
