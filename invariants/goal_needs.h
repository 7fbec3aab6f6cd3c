// The mechanisms that each coverage goal needs. A goal applies to a run that
// has all of them; harness/run/run.h finds those of a run.
#pragma once

#include <cstdint>

#include "invariants/milestones.h"

namespace invariants {

// A set of the constants in `has`. A run has a mechanism if it is switched on
// and the harness can observe it.
using Mechanisms = uint64_t;

namespace has {

inline constexpr Mechanisms kOne = 1;

// The cluster and its faults.
inline constexpr Mechanisms kPeers = kOne << 0;   // More than one node.
inline constexpr Mechanisms kSpares = kOne << 1;  // Nodes with empty disks.
inline constexpr Mechanisms kCrashes = kOne << 2;
inline constexpr Mechanisms kUnsyncedWrites = kOne << 3;
inline constexpr Mechanisms kShortLinks = kOne << 4;

// The parts of Raft.
inline constexpr Mechanisms kPreVote = kOne << 5;
inline constexpr Mechanisms kCheckQuorum = kOne << 6;
inline constexpr Mechanisms kTransfers = kOne << 7;
inline constexpr Mechanisms kForwarding = kOne << 8;  // Of proposals.
inline constexpr Mechanisms kSnapshots = kOne << 9;
inline constexpr Mechanisms kChanges = kOne << 10;
inline constexpr Mechanisms kLearners = kOne << 11;
inline constexpr Mechanisms kQuorumReads = kOne << 12;
inline constexpr Mechanisms kLeaseReads = kOne << 13;
inline constexpr Mechanisms kSessions = kOne << 14;

// What the harness can observe.
inline constexpr Mechanisms kLog = kOne << 15;     // Entries and votes.
inline constexpr Mechanisms kLabels = kOne << 16;  // Kinds of messages.
inline constexpr Mechanisms kCauses = kOne << 17;  // The input of each effect.

// This library, in the core's backend or as the threaded node.
inline constexpr Mechanisms kLibrary = kOne << 18;
inline constexpr Mechanisms kAsyncWrites = kOne << 19;
inline constexpr Mechanisms kFiles = kOne << 20;
inline constexpr Mechanisms kInflightLimit = kOne << 21;
inline constexpr Mechanisms kInflightBytesLimit = kOne << 22;
inline constexpr Mechanisms kMessageLimit = kOne << 23;
inline constexpr Mechanisms kApplyLimit = kOne << 24;
inline constexpr Mechanisms kProposalLimit = kOne << 25;

// The core's backend only.
inline constexpr Mechanisms kCampaignCall = kOne << 26;
inline constexpr Mechanisms kForgetCall = kOne << 27;
inline constexpr Mechanisms kAbstractDisk = kOne << 28;

// The threaded node only.
inline constexpr Mechanisms kChunks = kOne << 29;
inline constexpr Mechanisms kBatching = kOne << 30;
inline constexpr Mechanisms kIdempotentCalls = kOne << 31;
inline constexpr Mechanisms kIds = kOne << 32;
inline constexpr Mechanisms kUnequalTimeouts = kOne << 33;
inline constexpr Mechanisms kYielding = kOne << 34;
inline constexpr Mechanisms kResultLimit = kOne << 35;
inline constexpr Mechanisms kAdmission = kOne << 36;
inline constexpr Mechanisms kReadThread = kOne << 37;
inline constexpr Mechanisms kStateOnDisk = kOne << 38;
inline constexpr Mechanisms kVoteFilter = kOne << 39;  // Of removed members.
inline constexpr Mechanisms kNode = kOne << 40;
inline constexpr Mechanisms kReceipts = kOne << 41;
inline constexpr Mechanisms kDuplicates = kOne << 42;
inline constexpr Mechanisms kEmptyProbes = kOne << 43;
inline constexpr Mechanisms kSnapshotLimit = kOne << 44;
inline constexpr Mechanisms kLateClock = kOne << 45;
// Whole servers only.
inline constexpr Mechanisms kConnectionFaults = kOne << 46;
inline constexpr Mechanisms kSteadyLoad = kOne << 47;
// The threaded node only.
inline constexpr Mechanisms kDamage = kOne << 48;
inline constexpr Mechanisms kRepair = kOne << 49;
inline constexpr Mechanisms kDigests = kOne << 50;
// The core's backend and the threaded node.
inline constexpr Mechanisms kBackgroundReads = kOne << 51;
// The threaded node only.
inline constexpr Mechanisms kPreemption = kOne << 52;
inline constexpr Mechanisms kChangeChecks = kOne << 53;
inline constexpr Mechanisms kCommandLimit = kOne << 54;
// Whole servers only.
inline constexpr Mechanisms kSoak = kOne << 55;

}  // namespace has

Mechanisms NeedsOf(Milestone goal);

inline bool Applies(Milestone goal, Mechanisms mechanisms) {
  return (NeedsOf(goal) & ~mechanisms) == 0;
}

}  // namespace invariants
