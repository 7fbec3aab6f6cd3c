#include "invariants/goal_needs.h"

namespace invariants {

// Without a default, so that a new goal does not compile without its needs.
// NOLINTNEXTLINE(readability-function-size): a table.
Mechanisms NeedsOf(Milestone goal) {
  using enum Milestone;
  using namespace has;  // NOLINT(google-build-using-namespace)
  constexpr Mechanisms kMessages = kPeers | kLabels;
  constexpr Mechanisms kOwnPeers = kPeers | kLibrary;
  switch (goal) {
    case kLeaderElected:
    case kProposalDropped:
    case kWriteAcknowledged:
    case kReadAnswered:
    case kSettled:
      return 0;
    case kLeaderReelected:
    case kLeaderSteppedDown:
      return kPeers;
    case kLeaderLostQuorum:
      return kPeers | kCheckQuorum;
    case kLeaderRemoved:
    case kMembershipApplied:
      return kPeers | kChanges;
    case kCampaignForced:
      return kCampaignCall;
    case kLeaderForgotten:
      return kPeers | kForgetCall;
    case kPreVoteGranted:
    case kPreVoteRefused:
      return kMessages | kPreVote;
    case kVoteRefused:
    case kAppendRejected:
    case kFollowerFound:
      return kMessages;
    case kVoteRefusedForLog:
      return kMessages | kLog;
    case kStragglerTold:
      return kMessages | kCauses;
    case kVoteIgnored:
      return kOwnPeers | kCheckQuorum;
    case kTransferDone:
      return kMessages | kTransfers;
    case kTransferAborted:
    case kPeerUnreachable:
    case kCommitClaimHeard:
    case kChangeRefused:
    case kJointEntered:
    case kJointLeft:
    case kJointLeftByAnother:
    case kMemberUpdated:
      return kOwnPeers;
    case kConflictTruncated:
      return kPeers | kLog;
    case kInflightsFull:
      return kPeers | kInflightLimit;
    case kInflightsFullOfBytes:
      return kPeers | kInflightBytesLimit;
    case kMessageSizeLimited:
      return kPeers | kMessageLimit;
    case kApplicationPaged:
      return kApplyLimit;
    case kProposalTooLarge:
      return kProposalLimit;
    case kProposalForwarded:
      return kPeers | kLog | kForwarding;
    case kSnapshotSent:
      return kMessages | kSnapshots;
    case kSnapshotInstalled:
      return kPeers | kSnapshots;
    case kFollowerCaughtUp:
      return kPeers | kSnapshots | kLog;
    case kSnapshotRefused:
    case kSnapshotFailed:
      return kOwnPeers | kSnapshots;
    case kNodeJoined:
      return kSpares | kChanges | kSnapshots | kCauses;
    case kRestartedFromSnapshot:
      return kCrashes | kSnapshots;
    case kLearnerPromoted:
    case kVoterDemoted:
      return kPeers | kChanges | kLearners;
    case kCrashed:
    case kRestarted:
      return kCrashes;
    case kUnsyncedLost:
      return kCrashes | kUnsyncedWrites;
    case kTermLost:
      return kPeers | kUnsyncedWrites | kAbstractDisk;
    case kDiskFailed:
    case kReadRefused:
      return kLibrary;
    case kCommandRepeated:
      return kSessions;
    case kReadByQuorum:
      return kPeers | kQuorumReads | kCauses;
    case kReadByLease:
      return kPeers | kLeaseReads;
    case kReadForwarded:
      return kOwnPeers;
    case kLinkFull:
      return kPeers | kShortLinks;
    case kOlderWriteIgnored:
    case kVoteForAnotherLog:
      return kPeers | kAsyncWrites;
    case kSegmentCut:
    case kDiskFull:
    case kKillSurvived:
    case kTailCut:
      return kFiles;
    case kOlderSnapshotServed:
      return kFiles | kSnapshots;
    case kChunksFinished:
    case kChunksResumed:
    case kChunksMetRestart:
    case kChunksMetNewLeader:
    case kChunksDamaged:
    case kChunksLostReply:
    case kChunksLostSender:
    case kChunksMetNewerSnapshot:
    case kChunksSurvivedPowerCut:
      return kPeers | kSnapshots | kChunks;
    case kProposalsBatched:
      return kBatching;
    case kProposalForwardedAgain:
      return kPeers | kForwarding | kIdempotentCalls;
    case kIdsPublished:
      return kIds;
    case kLeaseLimited:
    case kPromiseOutlivedTimeout:
      return kPeers | kLeaseReads | kUnequalTimeouts;
    case kSickLeaderYielded:
      return kPeers | kYielding;
    case kResultsAtLimit:
      return kResultLimit;
    case kProposalRefusedForSpace:
      return kAdmission;
    case kSnapshotRemovedBeforeRead:
    case kRottedSnapshotRead:
      return kPeers | kSnapshots | kReadThread;
    case kUnreadableFileRead:
      return kReadThread;
    case kIdsLearnedFromSnapshot:
      return kPeers | kSnapshots | kIds;
    case kRestartedFromCheckpoint:
      return kStateOnDisk | kCrashes | kSnapshots;
    case kRefusalReplayed:
      return kStateOnDisk | kCrashes | kChanges;
    case kStateOnDiskRestored:
      return kStateOnDisk | kPeers | kSnapshots;
    case kRemovedMemberCampaigned:
      return kPeers | kChanges | kVoteFilter;
    case kReceiptOvertaken:
      return kPeers | kForwarding | kReceipts;
    case kProposalDuplicated:
      return kPeers | kForwarding | kReceipts | kDuplicates;
    case kProbeRepeatedEmpty:
      return kPeers | kEmptyProbes;
    case kSnapshotsOverlapped:
    case kArrivalReportedLost:
    case kSnapshotLoopReported:
      return kPeers | kSnapshots | kNode;
    case kSnapshotTooLarge:
      return kSnapshots | kSnapshotLimit;
    case kLogKeptForAbsent:
      return kPeers | kSnapshots | kStateOnDisk;
    case kOlderStateRefused:
      return kSnapshots | kStateOnDisk | kFiles;
    case kStalledMachineReported:
    case kCallsAtLimit:
    case kBatchesAtLimit:
      return kNode;
    case kTransferRefused:
    case kMessagesAtLimit:
    case kMessageBytesAtLimit:
      return kPeers | kNode;
    case kClockWrapped:
      return kLateClock;
    case kRepaired:
    case kRefilled:
      return kCrashes | kRepair;
    case kRepairRefused:
      return kCrashes | kDamage;
    case kObsoleteDamageSurvived:
      return kCrashes | kDamage | kSnapshots;
    case kDigestsCompared:
      return kPeers | kDigests;
    case kReplicationResumed:
      return kPeers | kBackgroundReads;
    case kBitFlippedInTransit:
    case kStreamEnded:
    case kSnapshotPostFailed:
    case kSilenceNoticed:
    case kWriteBlocked:
    case kClientTurnedAway:
    case kSlowClientClosed:
    case kAddressChanged:
    case kRetransmissionDelayed:
    case kAppendFilledFrame:
    case kChunkFilledPost:
    case kOutboxFull:
    case kHeadTooLong:
    case kLingerEnded:
      return kConnectionFaults;
    case kSnapshotUnderLoad:
    case kCatchUpInterrupted:
    case kStalledLeaderYielded:
    case kHeartbeatsPassedBulk:
      return kSteadyLoad;
    case kTaskInterrupted:
      return kPreemption;
    case kLocalReadAnswered:
    case kStateCaptured:
    case kStatusCompared:
    case kLeaderAwaited:
    case kBlockingCallApplied:
      return kNode;
    case kCommandTooLong:
      return kCommandLimit;
    case kSnapshotDueBySize:
    case kKeptEntriesAtLimit:
    case kKeptBytesAtLimit:
      return kNode | kFiles;
    case kResourcesCompared:
      return kSoak;
    case kUnsafeChangeRefused:
      return kChanges | kPeers | kChangeChecks;
  }
  return 0;
}

}  // namespace invariants
