// Facts: what the simulator has injected into each node or has seen of it, as
// far as that can make a call fail. failure_causes.cc has the rules.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "raft/types.h"

namespace harness::node_sim {

enum class Fact : uint8_t {
  kKnowsNoLeader,
  kDoesNotLead,
  kLeaderChanged,  // Or its term did.
  kLeadsWithoutMembership,
  kIsTransferring,
  kHasUncommittedBytes,
  kHasUnappliedEntries,
  kHasAppliedNothing,
  kIsJoint,
  kIsNotJoint,
  kMembershipChanged,
  kInstalledSnapshot,
  kIsRefilling,
  kDiskIsLimited,  // Or it was so recently that the node need not know better.
  kFileOperationFailed,
  kSnapshotFunctionFailed,  // Or it wrote more than `snapshot_bytes_max`.
  kTransferRequested,
  kReceiptWasLate,
  kPeerHadOtherTerm,  // One that has refused a proposal.
  kHasUnreadyPeer,    // See ChangeChecks::HasUnreadyPeer.
  kMayHoldAChange,    // Another one has arrived within an election timeout.
  kCount,
};

// Of one run. It outlives the processes, because a refusal outlives its sender.
class Facts {
 public:
  // Orders the facts and the calls of a run.
  using Time = uint64_t;

  explicit Facts(size_t nodes) : last_(nodes) {}

  // Returns a time after all facts so far.
  Time Advance() { return ++now_; }
  // A state is noted at each observation, and an event once.
  void Note(raft::NodeId node, Fact fact, bool holds = true) {
    if (holds) last_[node - 1][static_cast<size_t>(fact)] = now_;
  }
  // REQUIRES: `time` is a result of Advance.
  bool HeldSince(Time time, raft::NodeId node, Fact fact) const {
    return last_[node - 1][static_cast<size_t>(fact)] >= time;
  }

 private:
  Time now_ = 0;
  std::vector<std::array<Time, static_cast<size_t>(Fact::kCount)>> last_;
};

}  // namespace harness::node_sim
