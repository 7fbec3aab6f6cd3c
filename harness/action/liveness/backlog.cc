#include "harness/action/liveness/backlog.h"

#include <algorithm>
#include <utility>

namespace harness {
namespace {

// A slow read takes 2 ticks, and its page may hold one entry.
constexpr uint64_t kRoundsPerEntry = 3;
// After a loss, only heartbeats restart replication: one for the rejection, one
// for the probe, and one for each of their reads.
constexpr uint64_t kHeartbeatsPerLostEntry = 4;
// The leader repeats a lost chunk after an election timeout.
constexpr uint64_t kTimeoutsPerChunk = 2;

raft::Index LastIndexOf(const Rounds& rounds, raft::NodeId id) {
  const bool is_up = id != raft::kNone && rounds.world().member(id).up();
  return is_up ? rounds.world().member(id).View().last_index : 0;
}

uint64_t GapOf(const Rounds& rounds, raft::NodeId id) {
  const raft::Index end = LastIndexOf(rounds, rounds.Leader());
  return end - std::min(end, LastIndexOf(rounds, id));
}

uint64_t OverflowsOf(const Rounds& rounds) {
  return rounds.world().record.milestones.Count(
      invariants::Milestone::kLinkFull);
}

}  // namespace

BacklogWatch::BacklogWatch(const Rounds& rounds)
    : rounds_(rounds),
      began_(rounds.passed()),
      overflows_(OverflowsOf(rounds)),
      backlog_end_(LastIndexOf(rounds, rounds.Leader())),
      transfers_(rounds.world()) {
  for (raft::NodeId id = 1; id <= rounds.world().setup().total(); ++id) {
    followers_.push_back({LastIndexOf(rounds, id), GapOf(rounds, id)});
  }
}

uint64_t BacklogWatch::DemandedEntries() const {
  uint64_t rounds_per_entry = kRoundsPerEntry;
  if (OverflowsOf(rounds_) != overflows_) {
    rounds_per_entry +=
        kHeartbeatsPerLostEntry * rounds_.world().setup().heartbeat_tick;
  }
  return std::max<uint64_t>((rounds_.passed() - began_) / rounds_per_entry, 1);
}

bool BacklogWatch::EndPeriodOfTransfers() {
  const uint64_t timeouts =
      (rounds_.passed() - began_) / rounds_.world().setup().election_tick;
  const uint64_t before = std::exchange(chunks_, transfers_.Chunks());
  return chunks_ - before >=
         std::max<uint64_t>(timeouts / kTimeoutsPerChunk, 1);
}

bool BacklogWatch::EndPeriod() {
  const uint64_t demanded = DemandedEntries();
  bool catches_up = EndPeriodOfTransfers();
  for (raft::NodeId id = 1; id <= followers_.size(); ++id) {
    Follower& before = followers_[id - 1];
    const Follower now = {std::max(before.highest, LastIndexOf(rounds_, id)),
                          GapOf(rounds_, id)};
    const bool is_fast = now.highest - before.highest >= demanded ||
                         (is_extended_ && now.gap == 0);
    // Clients repeat their calls until the backlog is committed, so until then
    // the gap may grow.
    const bool is_closer =
        before.highest < std::min(backlog_end_, now.highest) ||
        now.gap < before.gap;
    before.highest = now.highest;
    if (!is_fast || !is_closer || !rounds_.outside().IsCore(id)) continue;
    before.gap = now.gap;
    catches_up = true;
  }
  began_ = rounds_.passed();
  overflows_ = OverflowsOf(rounds_);
  is_extended_ = catches_up && rounds_.Leader() != raft::kNone;
  return is_extended_;
}

}  // namespace harness
