#include "harness/action/backend/mechanisms.h"

#include <cstdint>
#include <initializer_list>
#include <utility>

namespace harness {
namespace {

namespace has = invariants::has;
using invariants::Mechanisms;

// A run of some thousand actions does not fill a longer link.
constexpr uint64_t kShortLinkMax = 64;

Mechanisms Those(std::initializer_list<std::pair<Mechanisms, bool>> rows) {
  Mechanisms those = 0;
  for (const auto& [mechanisms, present] : rows) {
    if (present) those |= mechanisms;
  }
  return those;
}

// What the core's backend and the threaded node share.
Mechanisms LibraryMechanisms(const Setup& setup) {
  const uint64_t all = (uint64_t{1} << setup.total()) - 1;
  const bool small_messages =
      setup.max_size_per_message < Setup().max_size_per_message;
  const Mechanisms limits = Those(
      {{has::kInflightBytesLimit, setup.max_inflight_bytes != 0},
       {has::kMessageLimit, small_messages},
       {has::kApplyLimit, small_messages || setup.max_committed_size != 0},
       {has::kProposalLimit, setup.max_uncommitted_size != 0}});
  return has::kLibrary | has::kLearners | has::kLabels |
         Those({{has::kPreVote, (setup.pre_vote & all) != 0},
                {has::kCheckQuorum, (setup.check_quorum & all) != 0},
                {has::kForwarding, (setup.no_proposal_forwarding & all) != all},
                {has::kQuorumReads, setup.lease_reads == 0},
                {has::kLeaseReads, setup.lease_reads != 0},
                {has::kInflightLimit,
                 setup.max_inflight <= Setup().max_inflight ||
                     (setup.unlimited & all) != 0},
                {limits, (setup.unlimited & all) != all}});
}

}  // namespace

Mechanisms CommonMechanisms(const Setup& setup, Capabilities can) {
  return Those({{has::kPeers, setup.total() > 1},
                {has::kSpares, setup.spares != 0},
                {has::kShortLinks, setup.link_capacity <= kShortLinkMax},
                {has::kCrashes, can.Has(Capability::kCrash)},
                {has::kTransfers, can.Has(Capability::kTransfer)},
                {has::kSnapshots, can.Has(Capability::kCompact)},
                {has::kChanges, can.Has(Capability::kChange)},
                {has::kLog, can.Has(Capability::kLog)},
                {LibraryMechanisms(setup), can.Has(Capability::kLibrary)}});
}

Mechanisms CoreMechanisms(const Setup& setup) {
  const auto drive = static_cast<Drive>(setup.drive);
  const Mechanisms all =
      CommonMechanisms(setup, kCoreCapabilities) | has::kSessions |
      has::kCampaignCall |
      Those({{has::kForgetCall, setup.lease_reads == 0},
             {has::kCauses, drive == Drive::kAtomic},
             {has::kUnsyncedWrites, drive != Drive::kAtomic},
             {has::kAsyncWrites, drive >= Drive::kAsync},
             {has::kBackgroundReads, ReadsInBackground(setup)},
             {has::kFiles, drive == Drive::kDisk},
             {has::kAbstractDisk, drive != Drive::kDisk}});
  // One action applies all batches.
  return drive == Drive::kAtomic ? all & ~has::kApplyLimit : all;
}

}  // namespace harness
