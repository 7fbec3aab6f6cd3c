// Facts: what a simulator has injected into each node and link, or has seen of
// them, as far as that can justify a cost. table.cc has the rules.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "raft/types.h"

namespace harness::causes {

// Of one node.
enum class Fact : uint8_t {
  // ProcessObserver notes these in both backends.
  kKnowsNoLeader,
  kLeads,
  kDoesNotLead,
  kMayNotForward,
  kLeaderChanged,  // Or its term did.
  kLeadsWithoutMembership,
  kIsNoVoter,
  kIsTransferring,
  kTransferRequested,
  kOwesATransfer,  // It has had more requests for one than it has begun.
  kWasToldToCampaign,
  kUncommittedBytesAtLimit,
  kKeptLogAtLimit,
  kHasUnappliedEntries,  // As the leader.
  kHasEntriesToApply,    // Committed ones, or a snapshot.
  kHasAppliedNothing,
  kIsJoint,
  kIsNotJoint,
  kMembershipChanged,
  kInstalledSnapshot,
  kSendsSnapshot,
  kReceivesSnapshot,
  kReceiptWasLate,
  kKeepsAPromise,  // Of a lease, from before its start.
  kOutranAPeer,    // Its term has made a leader or a candidate fail.
  kIsStalled,      // It was not idle for 3 election timeouts.
  kIsSlow,         // Not for 1.
  // The last report of a peer was that its disk is nearly full, and was true.
  kHeardOfLowSpace,
  kWasSlowLately,  // Not for 1, or it has stepped down, within the last 10.
  // The backends note the rest, as far as they can occur in them.
  kFaultStruck,    // Or it has started.
  kHasSlowThread,  // Or a full disk.
  kLacksPreVote,
  kHasOtherVoters,  // Than the leader.
  kIsCatchingUp,    // After a disturbance.
  kCallsAtLimit,    // Or the connections or the bytes of its clients.
  kClientsAreBusy,  // They transfer many bytes.
  kIsRefilling,
  kDiskIsLimited,  // Or it was so recently that the node need not know better.
  kFileOperationFailed,
  kSnapshotFunctionFailed,  // Or it wrote more than `snapshot_bytes_max`.
  kPeerHadOtherTerm,        // One that has refused a proposal.
  kHasUnreadyPeer,          // See ChangeChecks::HasUnreadyPeer.
  kMayHoldAChange,  // Another one has arrived within an election timeout.
  kFactCount,
};

// Of one node about a peer.
enum class PeerFact : uint8_t {
  // ProcessObserver notes these. The first four are refusals of proposals.
  kRefusedAsNoLeader,
  kRefusedAsBusy,
  kRefusedAsInvalid,
  kRefusedForSpace,
  kLacksDroppedEntries,  // As far as it has acknowledged.
  kIsSilent,             // For 2 election timeouts.
  kMissedASnapshot,      // It was lost, rejected or left without a response.
  // Servers note these, at both ends of a link.
  kLinkHasFault,  // Or one end is down, or is no member.
  kLinkIsRecovering,
  kLinkMayBeConnecting,  // An attempt from the time of a cut may be open.
  kLinkIsBusy,
  kOutboxIsSmall,
  kPeerFactCount,
};

// Of one run. It outlives the processes, because a refusal outlives its sender.
// Facts about an id outside [1, nodes] are dropped, and never hold.
class Facts {
 public:
  // Orders the facts and the costs of a run. 0 precedes them all.
  using Time = uint64_t;

  explicit Facts(size_t nodes) : nodes_(nodes), peers_(nodes * nodes) {}

  size_t nodes() const { return nodes_.size(); }
  // Returns a time after all facts so far.
  Time Advance() { return ++now_; }
  // For a backend with a clock.
  void AdvanceTo(Time time) { now_ = std::max(now_, time); }

  // A state is noted at each observation, and an event once.
  void Note(raft::NodeId node, Fact fact, bool holds = true) {
    if (holds && Knows(node)) nodes_[node - 1].last[Row(fact)] = now_;
  }
  void Note(raft::NodeId node, raft::NodeId peer, PeerFact fact,
            bool holds = true) {
    if (holds && Knows(node) && Knows(peer))
      peers_[Pair(node, peer)][Row(fact)] = now_;
  }
  // REQUIRES for both: `time` is not 0.
  bool HeldSince(Time time, raft::NodeId node, Fact fact) const {
    return Knows(node) && nodes_[node - 1].last[Row(fact)] >= time;
  }
  bool HeldSince(Time time, raft::NodeId node, raft::NodeId peer,
                 PeerFact fact) const {
    return Knows(node) && Knows(peer) &&
           peers_[Pair(node, peer)][Row(fact)] >= time;
  }

  // A request for a leadership transfer is on its way to the node. It may wait
  // for any time, and justifies one transfer.
  void RequestTransfer(raft::NodeId node) { ++nodes_.at(node - 1).transfers; }
  // Notes kOwesATransfer if a request is left, and uses it up.
  void BeginTransfer(raft::NodeId node) {
    uint64_t& requests = nodes_.at(node - 1).transfers;
    Note(node, Fact::kOwesATransfer, requests > 0);
    requests -= std::min<uint64_t>(requests, 1);
  }

 private:
  template <auto kCount>
  using Times = std::array<Time, static_cast<size_t>(kCount)>;
  struct OfNode {
    Times<Fact::kFactCount> last = {};
    uint64_t transfers = 0;
  };

  template <typename Enum>
  static size_t Row(Enum fact) {
    return static_cast<size_t>(fact);
  }
  bool Knows(raft::NodeId id) const { return id - 1 < nodes_.size(); }
  size_t Pair(raft::NodeId node, raft::NodeId peer) const {
    return ((node - 1) * nodes_.size()) + peer - 1;
  }

  Time now_ = 1;
  std::vector<OfNode> nodes_;
  std::vector<Times<PeerFact::kPeerFactCount>> peers_;
};

}  // namespace harness::causes
