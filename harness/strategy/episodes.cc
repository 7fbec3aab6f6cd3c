#include "harness/strategy/episodes.h"

#include <algorithm>
#include <bit>
#include <cstddef>

namespace harness {

void Episodes::Plan(const World& /*world*/) {
  awaited_ = 0;
  steps_ = {{Operation::kHeal}, {Operation::kHeartbeat}, {Operation::kElect}};
  if (OneIn(2)) steps_.push_front({Operation::kRelease});
  if (OneIn(5)) return PlanContestedChange();
  if (OneIn(6)) return PlanLongerOldLog();
  const size_t first_request = steps_.size();
  const bool lags = OneIn(2);
  if (lags) steps_.push_back({Operation::kLag});
  Step request = DrawRequest();
  for (uint64_t i = random_.Below(4); i < 4; ++i) {
    steps_.push_back(request);
    if (OneIn(2)) request = DrawRequest();
  }
  if (lags) {
    steps_.insert(steps_.end(), {{Operation::kHeal}, {Operation::kHeartbeat}});
  }
  // The fault comes in the last step before the partition, in the election
  // after it, or anywhere.
  size_t mark = steps_.size() - 1;
  steps_.insert(steps_.end(), {{Operation::kSplit}, {Operation::kElect}});
  if (OneIn(4)) mark = steps_.size() - 1;
  PlanBothSides();
  if (OneIn(3)) {
    mark = first_request + random_.Below(steps_.size() - first_request);
  }
  steps_.insert(steps_.begin() + static_cast<ptrdiff_t>(mark),
                {Operation::kMark});
}

void Episodes::PlanBothSides() {
  if (!OneIn(4)) {
    // Before the election, which may depose the old leader.
    steps_.insert(steps_.end() - 1, {Operation::kWrite, Target::kOldLeader});
  }
  for (uint64_t i = random_.Below(3); i > 0; --i) {
    Step step = DrawRequest();
    if (OneIn(2)) step.target = Target::kOldLeader;
    steps_.push_back(step);
  }
  if (OneIn(4)) return;
  steps_.push_back({Operation::kWrite});
  steps_.push_back(
      {Operation::kRead, OneIn(4) ? Target::kAnyNode : Target::kOldLeader});
  if (OneIn(2)) steps_.push_back({Operation::kRelease});
}

// Each leader gets a change before it can learn the outcome of its
// predecessor's, and the predecessor then campaigns among the other nodes.
void Episodes::PlanContestedChange() {
  // Most runs start with an odd number of voters, which has no equal halves.
  if (!OneIn(4)) steps_.push_back({Operation::kEvenVoters});
  steps_.push_back({Operation::kSplit});
  steps_.push_back({OneIn(4) ? Operation::kWrite : Operation::kChangeVoter,
                    Target::kOldLeader});
  for (uint64_t leaders = OneIn(4) ? 2 : 1; leaders > 0; --leaders) {
    steps_.insert(steps_.end(), {{Operation::kElect},
                                 {Operation::kEarlyChange},
                                 {Operation::kWrite},
                                 {Operation::kSwapSides}});
  }
  steps_.push_back({Operation::kElect});
  PlanBothSides();
}

// The old leader's uncommitted entries then lie beyond the appends or the
// snapshot that it receives (Raft paper, figure 7).
void Episodes::PlanLongerOldLog() {
  for (uint64_t i = random_.Below(3); i > 0; --i) {
    steps_.push_back({Operation::kWrite});
  }
  const uint64_t new_entries = 1 + random_.Below(2);
  steps_.push_back({Operation::kSplit});
  // The new leader may append an entry of its own.
  steps_.insert(steps_.end(), new_entries + 1 + random_.Below(3),
                {Operation::kWrite, Target::kOldLeader});
  steps_.push_back({Operation::kElect});
  steps_.insert(steps_.end(), new_entries, {Operation::kWrite});
  if (OneIn(2)) steps_.push_back({Operation::kCompact});
}

// Each kind of event is equally likely, however rarely it occurs.
void Episodes::AtMark() {
  uint64_t kinds = seen_;
  if (kinds == 0) return;
  for (uint64_t skip = random_.Below(std::popcount(kinds)); skip > 0; --skip) {
    kinds &= kinds - 1;
  }
  awaited_ = uint64_t{1} << std::countr_zero(kinds);
  const uint64_t long_write = seen_ & EventBit(NodeEvent::kLongWrite);
  skipped_ = OneIn(2) ? 0 : random_.Below(4);
  // A torn write leaves a state that no other moment has. A node that catches
  // up has the longest writes.
  const bool catches_up = steps_.size() > 1 &&
                          steps_[0].operation == Operation::kHeartbeat &&
                          steps_[1].operation == Operation::kSplit;
  if (long_write != 0 && OneIn(catches_up ? 2 : 4)) {
    awaited_ = long_write;
    if (catches_up && OneIn(2)) skipped_ = 0;
  }
}

bool Episodes::ShouldFault(const World& /*world*/, NodeEvents events) {
  seen_ |= events.events;
  if ((events.events & awaited_) == 0) return false;
  if (skipped_ > 0) {
    --skipped_;
    return false;
  }
  awaited_ = 0;
  return true;
}

}  // namespace harness
