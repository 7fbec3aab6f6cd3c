#include <algorithm>
#include <array>

#include "harness/run/expected.h"

namespace harness {
namespace {

using invariants::Milestone;

constexpr uint64_t kMillion = 1'000'000;

struct RareGoal {
  Milestone goal = Milestone::kLeaderElected;
  uint64_t actions = 0;
  std::array<std::string_view, 6> exempt_strategies = {};
};

// From 2,000 runs of each strategy. At the lower 95% bound of its rate, each
// goal is reached by 15 runs within its actions, or 10 million if it has no
// row.
constexpr auto kRareGoals = std::to_array<RareGoal>({
    {Milestone::kSnapshotRefused, 20 * kMillion, {"bytes"}},
    {Milestone::kJointLeft, 30 * kMillion},
    {Milestone::kJointLeftByAnother,
     20 * kMillion,
     {"timed", "episodes", "novelty"}},
    {Milestone::kLearnerPromoted, 20 * kMillion, {"pct"}},
    {Milestone::kCommitClaimHeard, 20 * kMillion, {"timed", "episodes"}},
    {Milestone::kOlderWriteIgnored, 20 * kMillion},
    {Milestone::kVoteForAnotherLog, 0},
    {Milestone::kObsoleteDamageSurvived, 20 * kMillion},
    {Milestone::kDiskFull, 10 * kMillion, {"episodes"}},
    {Milestone::kTransferAborted, 20 * kMillion},
    {Milestone::kChunksResumed, 20 * kMillion},
    {Milestone::kRottedSnapshotRead, 20 * kMillion},
    {Milestone::kChunksMetRestart, 20 * kMillion, {"swarm", "pct", "timed"}},
    {Milestone::kChunksMetNewLeader, 20 * kMillion, {"swarm", "pct", "bytes"}},
    {Milestone::kProposalForwardedAgain, 10 * kMillion, {"bytes"}},
    {Milestone::kPromiseOutlivedTimeout, 20 * kMillion, {"bytes"}},
    {Milestone::kSickLeaderYielded,
     20 * kMillion,
     {"random", "timed", "episodes", "novelty"}},
    {Milestone::kProposalRefusedForSpace,
     10 * kMillion,
     {"episodes", "novelty"}},
    // Estimated from the counts in 1,200 runs with workload=on_disk.
    {Milestone::kRefusalReplayed,
     20 * kMillion,
     {"swarm", "pct", "timed", "bytes"}},
    {Milestone::kStateOnDiskRestored, 20 * kMillion},
    {Milestone::kRemovedMemberCampaigned,
     10 * kMillion,
     {"random", "swarm", "pct", "timed", "bytes", "turns"}},
    // Estimated from the counts in 2,000 runs of each strategy.
    {Milestone::kReceiptOvertaken,
     20 * kMillion,
     {"swarm", "pct", "bytes", "turns", "episodes"}},
    {Milestone::kSnapshotsOverlapped, 20 * kMillion, {"swarm"}},
    {Milestone::kSnapshotLoopReported,
     30 * kMillion,
     {"swarm", "pct", "bytes", "novelty"}},
    {Milestone::kSnapshotTooLarge, 10 * kMillion, {"swarm"}},
    {Milestone::kStalledMachineReported, 30 * kMillion, {"timed", "novelty"}},
    {Milestone::kTransferRefused,
     30 * kMillion,
     {"swarm", "timed", "episodes"}},
    // Estimated from the counts in 600 runs of each strategy.
    {Milestone::kMemberUpdated, 40 * kMillion, {"bytes", "episodes"}},
    {Milestone::kMessagesAtLimit, 30 * kMillion},
    {Milestone::kMessageBytesAtLimit, 30 * kMillion},
});

// Only the strategy `episodes` aims at these, also within `lively`, so no other
// must reach them.
constexpr std::array kCatchUpGoals = {
    Milestone::kChunksDamaged,
    Milestone::kChunksResumed,
    Milestone::kChunksLostReply,
    Milestone::kChunksLostSender,
    Milestone::kChunksMetNewerSnapshot,
    Milestone::kChunksSurvivedPowerCut,
    Milestone::kSnapshotRemovedBeforeRead,
    Milestone::kUnreadableFileRead,
    Milestone::kRottedSnapshotRead,
    Milestone::kIdsLearnedFromSnapshot,
    Milestone::kArrivalReportedLost,
    Milestone::kRepaired,
    Milestone::kRefilled,
    Milestone::kObsoleteDamageSurvived,
};

}  // namespace

uint64_t NodeActionsFor(Milestone goal, std::string_view strategy) {
  if (strategy != "episodes" && strategy != kLively &&
      std::ranges::count(kCatchUpGoals, goal) > 0) {
    return 0;
  }
  const auto* const row = std::ranges::find(kRareGoals, goal, &RareGoal::goal);
  if (row == kRareGoals.end()) return 10 * kMillion;
  return std::ranges::count(row->exempt_strategies, strategy) > 0
             ? 0
             : row->actions;
}

}  // namespace harness
