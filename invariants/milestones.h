// Milestones: what a run must have reached to have tested anything. To add one:
// an enumerator, its name and meaning in milestone_names.cc, its row in
// goal_needs.cc, and its condition in milestones.cc. Subjects and the threaded
// node have further conditions, in harness/backends/subject/goal_counter.cc and
// harness/backends/node/checks/node_goals.cc.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "invariants/ghost.h"
#include "invariants/view.h"

namespace invariants {

enum class Milestone : uint8_t {
  kLeaderElected,
  kLeaderReelected,
  kLeaderSteppedDown,
  kLeaderLostQuorum,
  kLeaderRemoved,
  kCampaignForced,
  kPreVoteGranted,
  kPreVoteRefused,
  kVoteRefused,
  kVoteRefusedForLog,
  kVoteIgnored,
  kTransferDone,
  kTransferAborted,
  kLeaderForgotten,
  kAppendRejected,
  kConflictTruncated,
  kPeerUnreachable,
  kInflightsFull,
  kMessageSizeLimited,
  kApplicationPaged,
  kProposalDropped,
  kProposalForwarded,
  kSnapshotSent,
  kSnapshotInstalled,
  kSnapshotRefused,
  kSnapshotFailed,
  kMembershipApplied,
  kChangeRefused,
  kJointEntered,
  kJointLeft,
  kJointLeftByAnother,
  kLearnerPromoted,
  kVoterDemoted,
  kNodeJoined,
  kCrashed,
  kUnsyncedLost,
  kDiskFailed,
  kRestarted,
  kWriteAcknowledged,
  kCommandRepeated,
  kReadAnswered,
  kReadByQuorum,
  kReadByLease,
  kReadForwarded,
  kReadRefused,
  kSettled,
  kInflightsFullOfBytes,
  kProposalTooLarge,
  kLinkFull,
  kFollowerFound,
  kFollowerCaughtUp,
  kRestartedFromSnapshot,
  kTermLost,
  kStragglerTold,
  kCommitClaimHeard,
  kOlderWriteIgnored,
  kVoteForAnotherLog,
  kSegmentCut,
  kDiskFull,
  kKillSurvived,
  kTailCut,
  kOlderSnapshotServed,
  kChunksFinished,
  kChunksResumed,
  kChunksMetRestart,
  kChunksMetNewLeader,
  kProposalsBatched,
  kProposalForwardedAgain,
  kIdsPublished,
  kLeaseLimited,
  kPromiseOutlivedTimeout,
  kSickLeaderYielded,
  kResultsAtLimit,
  kProposalRefusedForSpace,
  kChunksDamaged,
  kChunksLostReply,
  kChunksLostSender,
  kChunksMetNewerSnapshot,
  kChunksSurvivedPowerCut,
  kSnapshotRemovedBeforeRead,
  kUnreadableFileRead,
  kIdsLearnedFromSnapshot,
  kRestartedFromCheckpoint,
  kRefusalReplayed,
  kStateOnDiskRestored,
  kRemovedMemberCampaigned,
  kReceiptOvertaken,
  kProposalDuplicated,
  kProbeRepeatedEmpty,
  kSnapshotsOverlapped,
  kArrivalReportedLost,
  kSnapshotLoopReported,
  kSnapshotTooLarge,
  kLogKeptForAbsent,
  kOlderStateRefused,
  kStalledMachineReported,
  kTransferRefused,
  kClockWrapped,
  kStreamEnded,
  kSnapshotPostFailed,
  kSilenceNoticed,
  kWriteBlocked,
  kClientTurnedAway,
  kSlowClientClosed,
  kSnapshotUnderLoad,
  kStalledLeaderYielded,
  kHeartbeatsPassedBulk,
  kRepaired,
  kRefilled,
  kRepairRefused,
  kObsoleteDamageSurvived,
  kDigestsCompared,
  kBitFlippedInTransit,
  kReplicationResumed,
  kRottedSnapshotRead,
  kCatchUpInterrupted,
  kMemberUpdated,
  kTaskInterrupted,
  kLocalReadAnswered,
  kStateCaptured,
  kStatusCompared,
  kLeaderAwaited,
  kBlockingCallApplied,
  kCommandTooLong,
  kCallsAtLimit,
  kMessagesAtLimit,
  kMessageBytesAtLimit,
  kBatchesAtLimit,
  kSnapshotDueBySize,
  kKeptEntriesAtLimit,
  kKeptBytesAtLimit,
  kAddressChanged,
  kRetransmissionDelayed,
  kAppendFilledFrame,
  kChunkFilledPost,
  kOutboxFull,
  kHeadTooLong,
  kLingerEnded,
  kResourcesCompared,
  kUnsafeChangeRefused,
};
inline constexpr size_t kMilestones = 140;

std::string_view Name(Milestone milestone);
// What was seen each time that it counts, in a sentence or two.
std::string_view Meaning(Milestone milestone);

// How often each was reached.
class Milestones {
 public:
  uint64_t Count(Milestone milestone) const {
    return counts_[static_cast<size_t>(milestone)];
  }
  void Add(Milestone milestone, uint64_t times = 1) {
    counts_[static_cast<size_t>(milestone)] += times;
  }
  Milestones& operator+=(const Milestones& other);
  friend bool operator==(const Milestones&, const Milestones&) = default;

 private:
  std::array<uint64_t, kMilestones> counts_{};
};

// Counts what the step reached; `ghost` is as it was before the step.
void Note(const Step& step, const Ghost& ghost, Milestones& milestones);
// The part of Note that compares a node's membership before and after a step.
void NoteMembers(const raft::ConfState& before, const raft::ConfState& after,
                 Milestones& milestones);

}  // namespace invariants
