#include "invariants/all.h"

#include <fmt/format.h>

#include <array>
#include <bit>
#include <cstddef>
#include <exception>
#include <string>

#include "invariants/acknowledged_writes_survive.h"
#include "invariants/acknowledges_its_commit.h"
#include "invariants/applied_contiguous.h"
#include "invariants/applied_never_retreats.h"
#include "invariants/campaigns_by_its_membership.h"
#include "invariants/campaigns_have_a_cause.h"
#include "invariants/changes_are_made.h"
#include "invariants/changes_are_taken.h"
#include "invariants/claims_are_heard.h"
#include "invariants/commit_never_retreats.h"
#include "invariants/commits_own_term.h"
#include "invariants/commits_what_it_may.h"
#include "invariants/commits_what_it_was_told.h"
#include "invariants/committed_never_differs.h"
#include "invariants/elected_by_its_log.h"
#include "invariants/election_safety.h"
#include "invariants/hard_states_never_retreat.h"
#include "invariants/leader_append_only.h"
#include "invariants/leader_completeness.h"
#include "invariants/leaders_are_answered.h"
#include "invariants/leaders_are_heard.h"
#include "invariants/leases_are_exclusive.h"
#include "invariants/leases_are_honoured.h"
#include "invariants/leases_rest_on_promises.h"
#include "invariants/limits_are_kept.h"
#include "invariants/linearizable.h"
#include "invariants/log_matching.h"
#include "invariants/logs_grow_in_a_term.h"
#include "invariants/longer_logs_get_time.h"
#include "invariants/match_is_acknowledged.h"
#include "invariants/match_is_durable.h"
#include "invariants/match_never_retreats.h"
#include "invariants/membership_agrees.h"
#include "invariants/message_key.h"
#include "invariants/no_impossible.h"
#include "invariants/no_panic.h"
#include "invariants/older_terms_change_nothing.h"
#include "invariants/older_writes_count_for_nothing.h"
#include "invariants/one_change_at_a_time.h"
#include "invariants/one_vote_per_term.h"
#include "invariants/only_voters_are_elected.h"
#include "invariants/persists_before_sending.h"
#include "invariants/progress.h"
#include "invariants/progress_is_consistent.h"
#include "invariants/quorum_is_checked.h"
#include "invariants/reads_are_fresh.h"
#include "invariants/removed_leaders_step_down.h"
#include "invariants/roles_are_clear.h"
#include "invariants/snapshots_cover_entries.h"
#include "invariants/snapshots_go_to_active_peers.h"
#include "invariants/stable_is_durable.h"
#include "invariants/state_machine_safety.h"
#include "invariants/state_machines_agree.h"
#include "invariants/stragglers_are_told.h"
#include "invariants/term_never_retreats.h"
#include "invariants/transfers_are_asked_for.h"
#include "invariants/transfers_end.h"
#include "invariants/votes_are_for_the_log.h"
#include "raft/base/inlining.h"

namespace invariants {
namespace {

constexpr auto kAll = std::to_array<Invariant>({
    {"no_panic",
     "The library never finds itself in a state that it takes for impossible.",
     NoPanic, on::kVerdict},
    {"no_impossible", "No node sends what no correct node sends.", NoImpossible,
     on::kVerdict},
    {"progress",
     "When the network heals, nodes restart and time passes, there is a "
     "leader, "
     "a new entry is committed, all members apply it, and every open call is "
     "answered, within forty of the longest election timeouts (Raft thesis "
     "§3.9).",
     Progress, on::kVerdict},
    {"linearizability",
     "All that clients were told can be explained by one copy of the store, "
     "asked one thing after the other (Raft paper §8).",
     Linearizable, on::kVerdict},
    {"persists_before_sending",
     "Votes, acknowledgements and their terms are durable before anybody is "
     "told (Raft paper §5, figure 2).",
     PersistsBeforeSending,
     on::kStanding | on::kSentAppendAnswer | on::kSentVoteAnswer},
    {"election_safety", "At most one node leads a term (Raft paper, figure 3).",
     ElectionSafety, on::kStanding},
    {"votes_are_for_the_log",
     "A vote says for which log it is, and a candidate counts only those for "
     "the log that it has: a crash may have taken a part of the one that it "
     "asked with (Raft paper §5.4.1).",
     VotesAreForTheLog, on::kSentVoteAnswer | on::kGotBallot},
    {"elected_by_its_log",
     "A node is elected only with a log that is at least as up-to-date as "
     "those of a quorum of its voters (Raft paper §5.4.1).",
     ElectedByItsLog, on::kStanding},
    {"leader_append_only",
     "A leader never removes or replaces entries of its log (Raft paper, "
     "figure 3).",
     LeaderAppendOnly, on::kLog},
    {"logs_grow_in_a_term",
     "As long as a node stays in a term, it keeps the entries of that term "
     "(Raft paper §5.3).",
     LogsGrowInATerm, on::kLog},
    {"log_matching",
     "Entries with the same index and term are the same, and so are all before "
     "them (Raft paper, figure 3).",
     LogMatching, on::kLog},
    {"commits_own_term",
     "By counting, a leader commits only entries of its own term (Raft paper "
     "§5.4.2).",
     CommitsOwnTerm, on::kCommit},
    {"only_voters_are_elected",
     "A node outside the membership that it knows is never elected (Raft paper "
     "§6).",
     OnlyVotersAreElected, on::kStanding},
    {"removed_leaders_step_down",
     "A leader that is set up to step down when it is removed or demoted does "
     "(Raft paper §6).",
     RemovedLeadersStepDown, on::kLeading},
    {"commits_what_it_may",
     "A leader commits an entry of its term as soon as it knows that a quorum "
     "has it (Raft paper §5.3).",
     CommitsWhatItMay, on::kLeading},
    {"roles_are_clear",
     "A leader takes itself for the leader, and a candidate nobody (Raft paper "
     "§5.2).",
     RolesAreClear, on::kLeading | on::kCampaigning},
    {"leases_are_honoured",
     "With check-quorum, who heard from a leader less than an election timeout "
     "ago helps nobody else to be elected, unless the leader asked for it "
     "(Raft "
     "thesis §4.2.3).",
     LeasesAreHonoured, on::kGotBallot},
    {"one_change_at_a_time",
     "A leader appends no membership change while one in its log is not "
     "applied (Raft thesis §4.1).",
     OneChangeAtATime, on::kLog},
    {"changes_are_taken",
     "A leader appends the membership change that it is asked for, if those in "
     "its log are applied and an entry of its term is (Raft thesis §4.1).",
     ChangesAreTaken, on::kLog},
    {"match_is_durable",
     "What a leader counts on a follower for is durable there (Raft paper "
     "§5.3).",
     MatchIsDurable, on::kLeading},
    {"match_never_retreats",
     "A leader never takes back what a follower acknowledged in its term "
     "(Raft paper, figure 2).",
     MatchNeverRetreats, on::kPeers},
    {"progress_is_consistent",
     "Of every follower match < next <= last index + 1, and appends are in "
     "flight only to those that replicate (Raft thesis §10.2.1).",
     ProgressIsConsistent, on::kLeading},
    {"limits_are_kept",
     "Messages, appends in flight, applied batches and uncommitted entries "
     "stay within their limits.",
     LimitsAreKept, on::kLeading | on::kSentAppend | on::kApplying},
    {"acknowledged_writes_survive",
     "A write that a client was told of was committed, and every later leader "
     "has it (Raft paper §8).",
     AcknowledgedWritesSurvive, on::kCallAnswered | on::kStanding},
    {"leader_completeness",
     "What was committed in a term is in the logs of the leaders of all later "
     "terms (Raft paper, figure 3).",
     LeaderCompleteness, on::kStanding},
    {"state_machine_safety",
     "No two nodes ever apply different entries at the same index (Raft paper, "
     "figure 3).",
     StateMachineSafety, on::kApplying},
    {"committed_never_differs",
     "All nodes commit the same entry at an index, for ever (Raft paper "
     "§5.4.3).",
     CommittedNeverDiffers, on::kCommit | on::kLog},
    {"one_vote_per_term",
     "A node votes for at most one candidate in a term, also across crashes "
     "(Raft paper §5.2).",
     OneVotePerTerm, on::kHardState | on::kSentVoteAnswer | on::kStanding},
    {"term_never_retreats",
     "A term never goes back, and no crash forgets one that others were told "
     "(Raft paper, figure 2).",
     TermNeverRetreats,
     on::kStanding | on::kSentAppendAnswer | on::kSentVoteAnswer},
    {"commit_never_retreats",
     "While a node is up its commit index never goes back, and applied <= "
     "commit <= last index (Raft paper, figure 2).",
     CommitNeverRetreats, on::kCommit | on::kOutOfOrder},
    {"hard_states_never_retreat",
     "On a disk neither the term nor the commit index ever goes back, and the "
     "log there reaches the commit index (Raft paper, figure 2).",
     HardStatesNeverRetreat, on::kHardState},
    {"leases_rest_on_promises",
     "While a leader may answer reads by its lease, a quorum of its voters "
     "helps nobody else to be elected (Raft thesis §6.4.1).",
     LeasesRestOnPromises, on::kHoldingLease},
    {"leases_are_exclusive",
     "While a leader may answer reads by its lease, nobody else is elected "
     "(Raft thesis §6.4.1).",
     LeasesAreExclusive, on::kStanding},
    {"quorum_is_checked",
     "With check-quorum a leader stays if and only if a quorum was heard from "
     "within an election timeout (Raft thesis §6.2).",
     QuorumIsChecked, on::kLeadersTicks},
    {"snapshots_go_to_active_peers",
     "A snapshot is sent only to who was heard from since the last check of "
     "the quorum: it is large, and lost on others (etcd).",
     SnapshotsGoToActivePeers, on::kPeers},
    {"acknowledges_its_commit",
     "Who is sent what it has committed already, or a snapshot, acknowledges "
     "its commit index: no less, and not what the leader may not have (etcd).",
     AcknowledgesItsCommit, on::kSentAppendAnswer},
    {"older_writes_count_for_nothing",
     "With asynchronous storage, that entries are durable a node believes only "
     "of what it wrote in its term: what it wrote in an older one may have "
     "been cut since, and be back in its log without being written (etcd).",
     OlderWritesCountForNothing, on::kLog},
    {"stable_is_durable",
     "What a node takes for durable is, and when nothing is left to write it "
     "takes all of its log for durable (Raft paper §5, figure 2).",
     StableIsDurable, on::kEveryStep},
    {"campaigns_by_its_membership",
     "Nobody campaigns with a committed membership change that it has not "
     "applied: it would count votes by a membership that others have left "
     "(etcd).",
     CampaignsByItsMembership, on::kStanding},
    {"leaders_are_heard",
     "What a leader says starts the election timer of its followers anew (Raft "
     "paper §5.2).",
     LeadersAreHeard, on::kGotLeadersWord},
    {"stragglers_are_told",
     "A node answers pre-votes of older terms, candidates and older leaders "
     "where it may be in its term alone; or they would never hear of it "
     "(etcd).",
     StragglersAreTold, on::kGotOlderTerm},
    {"claims_are_heard",
     "Whom a node asks for its vote, and who refuses it in an older term and "
     "says what it knows to be committed, is believed if that entry is there; "
     "or the node may never hear of it.",
     ClaimsAreHeard, on::kGotOlderTerm},
    {"longer_logs_get_time",
     "Who is asked for its vote by a node with a longer log, whom it would not "
     "ask itself, does not campaign for an election timeout; or the two may "
     "race for terms, and only one can be elected.",
     LongerLogsGetTime, on::kStanding},
    {"transfers_end",
     "A transfer has one election timeout, however often it is asked for (Raft "
     "thesis §3.10).",
     TransfersEnd, on::kHandingOver},
    {"applied_contiguous",
     "Entries are applied one after the other, without a gap and none twice "
     "(Raft paper §5.3).",
     AppliedContiguous, on::kApplying | on::kStanding},
    {"snapshots_cover_entries",
     "What a snapshot covers that a node has accepted, it does not apply one "
     "by one: it goes by the membership of the snapshot already.",
     SnapshotsCoverEntries, on::kApplying},
    {"membership_agrees",
     "Who has applied the log up to the same index has the same membership, "
     "and a possible one (Raft paper §6).",
     MembershipAgrees, on::kApplying},
    {"changes_are_made",
     "A committed membership change that the application wants leads to the "
     "membership that it asks for; or it cannot be made, and the application "
     "is told (Raft thesis §4.1, §4.3).",
     ChangesAreMade, on::kApplying},
    {"state_machines_agree",
     "Who has applied the log up to the same index is in the same state (Raft "
     "paper §2).",
     StateMachinesAgree, on::kApplying},
    {"reads_are_fresh",
     "A read sees everything that any client was told of before it began (Raft "
     "thesis §6.4).",
     ReadsAreFresh, on::kCallAnswered},
    {"older_terms_change_nothing",
     "What comes from an older term changes neither term nor vote, makes "
     "nobody "
     "campaign, and ends a campaign only if it says that more is committed "
     "(Raft paper §5.1).",
     OlderTermsChangeNothing, on::kStanding},
    {"transfers_are_asked_for",
     "Only who leads a term tells a node to campaign for the next one, and "
     "only "
     "one that votes; and who says that it was told so was (Raft thesis "
     "§3.10).",
     TransfersAreAskedFor, on::kSentCampaign},
    {"campaigns_have_a_cause",
     "A node campaigns after an election timeout in which it heard from no "
     "leader and helped nobody, when it is told to, or when its pre-votes were "
     "granted; never because somebody asks it for something (Raft paper "
     "§5.2).",
     CampaignsHaveACause, on::kStanding | on::kSentCampaign},
    {"leaders_are_answered",
     "Who is sent entries, a snapshot or a heartbeat by the leader of its term "
     "answers, also if it knows all of it (Raft paper §5.3).",
     LeadersAreAnswered, on::kOwing | on::kGotLeadersWord},
    {"match_is_acknowledged",
     "A leader counts on a peer for what that has acknowledged in its term, no "
     "more and no less (Raft paper §5.3).",
     MatchIsAcknowledged, on::kPeers | on::kGotAppendAnswer},
    {"commits_what_it_was_told",
     "Who does not lead commits what the message that it got says is "
     "committed, "
     "and of an append no more than what that vouches for (Raft paper §5.3).",
     CommitsWhatItWasTold, on::kCommit},
    {"applied_never_retreats",
     "What a node was told is applied it does not forget, and it is no more "
     "than the state machine has applied (Raft paper §5.3, figure 2).",
     AppliedNeverRetreats, on::kOutOfOrder},
});

// The rows that wait for an occasion, a bit each, by the byte of the set in
// which it is and the value of that byte.
constexpr auto kRowsByByte = [] {
  static_assert(kAll.size() <= 64);
  std::array<std::array<uint64_t, 256>, sizeof(Occasions)> rows = {};
  for (size_t byte = 0; byte < rows.size(); ++byte) {
    for (size_t value = 0; value < 256; ++value) {
      uint64_t bit = 1;
      for (const Invariant& invariant : kAll) {
        if ((invariant.occasions >> 8 * byte & value) != 0)
          rows[byte][value] |= bit;
        bit <<= 1;
      }
    }
  }
  return rows;
}();

uint64_t RowsFor(Occasions occasions) {
  uint64_t rows = 0;
  for (const auto& by_value : kRowsByByte) {
    rows |= by_value[occasions & 0xff];
    occasions >>= 8;
  }
  return rows;
}

Violation Overlooked(const Invariant& invariant, std::string_view evidence,
                     std::string_view key) {
  return {std::string(kOverlooked),
          fmt::format("{} falls on an occasion that its row does not name: {}",
                      invariant.name, evidence),
          fmt::format("{}.{}", invariant.name, key)};
}

}  // namespace

std::span<const Invariant> All() { return kAll; }

RAFT_INLINE std::optional<Violation> CheckAll(const Step& step, Ghost& ghost) {
  uint64_t rows = 0;  // That are left; the first is being asked.
  try {
    // Of a new node under an old id there is nothing to compare.
    if (!step.wiped) rows = RowsFor(OccasionsOf(step));
    for (; rows != 0; rows &= rows - 1) {
      const Invariant& invariant = kAll[std::countr_zero(rows)];
      if (auto violation = invariant.check(step, ghost)) return violation;
    }
    Remember(step, ghost);
  } catch (const std::exception& thrown) {
    // The views of a step ask the node itself.
    const std::string_view asks = rows == 0 ? "what invariants remember"
                                            : kAll[std::countr_zero(rows)].name;
    return Violation{"no_panic",
                     fmt::format("node {}: {}, thrown to {}", step.node,
                                 thrown.what(), asks),
                     KeyOfMessage(thrown.what())};
  }
  return std::nullopt;
}

std::optional<Violation> Audit(const Step& step, const Ghost& ghost,
                               std::span<const Invariant> table) {
  if (step.wiped) return std::nullopt;
  const Occasions occasions = OccasionsOf(step);
  for (const Invariant& invariant : table) {
    if ((invariant.occasions & occasions) != 0) continue;
    try {
      if (const auto violation = invariant.check(step, ghost)) {
        return Overlooked(invariant, violation->evidence, violation->key);
      }
    } catch (const std::exception& thrown) {
      return Overlooked(invariant, thrown.what(), KeyOfMessage(thrown.what()));
    }
  }
  return std::nullopt;
}

}  // namespace invariants
