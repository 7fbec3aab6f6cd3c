// BacklogWatch: notices a member that is still catching up. A backlog can have
// any length, so the liveness phase demands a rate instead of a fixed time.
#pragma once

#include <cstdint>
#include <vector>

#include "harness/action/liveness/rounds.h"
#include "harness/action/transfer_watch.h"
#include "raft/types.h"

namespace harness {

class BacklogWatch {
 public:
  // Begins the first period. `rounds` outlives this.
  explicit BacklogWatch(const Rounds& rounds);

  // Ends the period and begins the next. Returns true if the log of a healthy
  // member has followed the leader's at the demanded rate, or a snapshot's
  // chunks have arrived at theirs. That happens only finitely often, also if
  // the leader's log keeps growing.
  bool EndPeriod();

 private:
  struct Follower {
    raft::Index highest = 0;  // Of its last indexes.
    uint64_t gap = 0;         // To the leader, when it last made progress.
  };

  uint64_t DemandedEntries() const;
  bool EndPeriodOfTransfers();

  const Rounds& rounds_;
  uint64_t began_;
  uint64_t overflows_;
  raft::Index backlog_end_;  // The leader's last index at the start.
  bool is_extended_ = false;
  std::vector<Follower> followers_;
  TransferWatch transfers_;
  uint64_t chunks_ = 0;  // In the earlier periods.
};

}  // namespace harness
