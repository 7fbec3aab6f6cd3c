#include "invariants/goal_needs_text.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <array>
#include <string_view>
#include <utility>
#include <vector>

#include "invariants/goal_needs.h"
#include "raft/base/check.h"

namespace invariants {
namespace {

constexpr auto kMechanismTexts =
    std::to_array<std::pair<Mechanisms, std::string_view>>({
        {has::kPeers, "2 nodes"},
        {has::kSpares, "spares"},
        {has::kCrashes, "crashes"},
        {has::kUnsyncedWrites, "unsynced writes"},
        {has::kShortLinks, "a small link_capacity"},
        {has::kPreVote, "pre_vote"},
        {has::kCheckQuorum, "check_quorum"},
        {has::kTransfers, "leadership transfers"},
        {has::kForwarding, "proposal forwarding"},
        {has::kSnapshots, "snapshots"},
        {has::kChanges, "membership changes"},
        {has::kLearners, "learners"},
        {has::kQuorumReads, "reads without leases"},
        {has::kLeaseReads, "lease_reads"},
        {has::kSessions, "client sessions"},
        {has::kLog, "a visible log"},
        {has::kLabels, "labelled messages"},
        {has::kCauses, "the input of each effect"},
        {has::kLibrary, "this library"},
        {has::kAsyncWrites, "asynchronous writes"},
        {has::kFiles, "the disk log"},
        {has::kInflightLimit, "max_inflight"},
        {has::kInflightBytesLimit, "max_inflight_bytes"},
        {has::kMessageLimit, "max_size_per_message"},
        {has::kApplyLimit, "max_committed_size"},
        {has::kProposalLimit, "max_uncommitted_size"},
        {has::kCampaignCall, "the core's campaign"},
        {has::kForgetCall, "the core's forget"},
        {has::kAbstractDisk, "the core's abstract disk"},
        {has::kChunks, "snapshot_chunk_bytes=40 and identity"},
        {has::kBatching, "batch_delay"},
        {has::kIdempotentCalls, "idempotent and retries"},
        {has::kIds, "identity"},
        {has::kUnequalTimeouts, "unequal_timeouts"},
        {has::kYielding, "yields_when_sick"},
        {has::kResultLimit, "result_bytes_max=2"},
        {has::kAdmission, "admit and reserve_bytes"},
        {has::kReadThread, "the node's read thread"},
        {has::kStateOnDisk, "a state on disk"},
        {has::kVoteFilter, "the node's vote filter"},
        {has::kNode, "drive=node"},
        {has::kReceipts, "old_changes=0"},
        {has::kDuplicates, "delivers_at_most_once=0"},
        {has::kEmptyProbes, "empty_repeated_probes"},
        {has::kSnapshotLimit, "snapshot_bytes_max=40"},
        {has::kLateClock, "clock_start"},
        {has::kConnectionFaults, "servers with phase=faults"},
        {has::kSteadyLoad, "servers under load"},
        {has::kDamage, "damage"},
        {has::kRepair, "damage, identity, term_bound_step and 3 voters"},
        {has::kDigests, "digests"},
        {has::kBackgroundReads, "reads of the log in the background"},
        {has::kPreemption, "preemption"},
        {has::kCommandLimit, "a small command_bytes_max"},
        {has::kSoak, "servers in a soak test"},
        {has::kChangeChecks, "a check of changes that is not waived"},
    });

}  // namespace

std::string DescribeNeeds(Milestone goal) {
  std::vector<std::string_view> texts;
  Mechanisms left = NeedsOf(goal);
  for (const auto& [mechanism, text] : kMechanismTexts) {
    if ((left & mechanism) != 0) texts.push_back(text);
    left &= ~mechanism;
  }
  RAFT_CHECK(left == 0, "the goal '{}' needs a mechanism without a text",
             Name(goal));
  return fmt::to_string(fmt::join(texts, "; "));
}

}  // namespace invariants
