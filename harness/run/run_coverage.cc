#include <cstdint>
#include <initializer_list>
#include <utility>

#include "harness/backends/subject/protocol/protocol.h"
#include "harness/backends/subject/rules.h"
#include "harness/backends/subject/subject.h"
#include "harness/run/run.h"
#include "invariants/all.h"
#include "invariants/subject_invariants.h"

namespace harness {
namespace {

namespace has = invariants::has;
using invariants::Mechanisms;
using subject::Capability;

// A run of some thousand actions does not fill a longer link.
constexpr uint64_t kShortLinkMax = 64;

Mechanisms Those(std::initializer_list<std::pair<Mechanisms, bool>> rows) {
  Mechanisms those = 0;
  for (const auto& [mechanisms, present] : rows) {
    if (present) those |= mechanisms;
  }
  return those;
}

Mechanisms ClusterMechanisms(const Setup& setup) {
  return Those({{has::kPeers, setup.total() > 1},
                {has::kSpares, setup.spares != 0},
                {has::kShortLinks, setup.link_capacity <= kShortLinkMax}});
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
  return has::kLibrary | has::kCrashes | has::kTransfers | has::kChanges |
         has::kLearners | has::kLog | has::kLabels | ClusterMechanisms(setup) |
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

// The hello does not declare these, so they follow from the replies.
Mechanisms ShownMechanisms(const subject::History& history) {
  Mechanisms shown = 0;
  for (const subject::Exchange& exchange : history) {
    const auto& status = exchange.reply->status;
    if (status && !status->peers.empty()) shown |= has::kLearners;
    for (const subject::Event& event : exchange.reply->events) {
      if (event.kind != subject::Event::Kind::kSend || event.term == 0)
        continue;
      if (event.type != raft::MessageType::kProp) shown |= has::kLabels;
      if (event.type == raft::MessageType::kPreVote) shown |= has::kPreVote;
    }
  }
  return shown;
}

Mechanisms ChildMechanisms(const Setup& setup, const subject::Rules& rules,
                           const subject::History& history) {
  Mechanisms shown = ShownMechanisms(history);
  if (!rules.Can(Capability::kLearners)) shown &= ~has::kLearners;
  return has::kCauses | shown | ClusterMechanisms(setup) |
         Those({{has::kCrashes, rules.Can(Capability::kCrash)},
                {has::kUnsyncedWrites,
                 rules.Can(Capability::kDisk) &&
                     setup.drive != static_cast<uint64_t>(Drive::kAtomic)},
                {has::kTransfers, rules.Can(Capability::kTransfer)},
                {has::kSnapshots, rules.Can(Capability::kCompact)},
                {has::kChanges, rules.Can(Capability::kChange)},
                {has::kLog, rules.Can(Capability::kLog)}});
}

}  // namespace

RunCoverage CoverageOf(const Setup& setup) {
  const auto drive = static_cast<Drive>(setup.drive);
  RunCoverage coverage;
  coverage.mechanisms = LibraryMechanisms(setup) | has::kSnapshots |
                        has::kSessions | has::kCampaignCall |
                        Those({{has::kForgetCall, setup.lease_reads == 0},
                               {has::kCauses, drive == Drive::kAtomic},
                               {has::kUnsyncedWrites, drive != Drive::kAtomic},
                               {has::kAsyncWrites, drive >= Drive::kAsync},
                               {has::kFiles, drive == Drive::kDisk},
                               {has::kAbstractDisk, drive != Drive::kDisk}});
  // One action applies all batches.
  if (drive == Drive::kAtomic) coverage.mechanisms &= ~has::kApplyLimit;
  // The liveness phase demands nothing of a cluster that loses disks.
  if (setup.reuse_ids != 0) coverage.ignored.emplace_back("progress");
  return coverage;
}

RunCoverage CoverageOf(const Setup& setup, const SubjectSettings& settings,
                       subject::Session& session) {
  const subject::Rules rules(session.hello(), settings);
  RunCoverage coverage = {
      .mechanisms = rules.is_library()
                        ? LibraryMechanisms(setup) | session.OwnMechanisms()
                        : ChildMechanisms(setup, rules, *session.history()),
      .ignored = settings.ignore};
  for (const auto table :
       {invariants::All(), invariants::SubjectInvariants()}) {
    for (const invariants::Invariant& invariant : table) {
      if (invariant.level == invariants::Level::kProtocol &&
          !rules.Checks(invariant.name)) {
        coverage.ignored.emplace_back(invariant.name);
      }
    }
  }
  // Reads then go through the log, as commands.
  if (!rules.Can(Capability::kRead)) {
    coverage.ignored.emplace_back("reads_are_fresh");
  }
  return coverage;
}

}  // namespace harness
