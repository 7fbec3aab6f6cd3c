#include "invariants/all.h"

#include <array>

#include "invariants/checks.h"

namespace invariants {
namespace {

constexpr auto kAll = std::to_array<Invariant>({
    {"no_panic",
     "The library never fails one of its own assertions or throws an "
     "exception.",
     NoPanic, on::kVerdict, Topic::kGeneral, Level::kBlackBox},
    {"no_impossible",
     "No node receives a message that it rejects as impossible, which means "
     "that no correct node could have sent it.",
     NoImpossible, on::kVerdict, Topic::kGeneral},
    {"progress",
     "Liveness: after the faults end, the cluster elects a leader, commits a "
     "new entry, applies it on every member and responds to every open client "
     "call, within 40 times the longest election timeout (Raft thesis §3.9). "
     "A leadership transfer must then succeed. If some faults last, the "
     "requirements apply only to the healthy nodes, and may be reduced to one "
     "new commit. An idle threaded node has no unapplied batch and no open "
     "local read. Its reads succeed once it has been up to date with one "
     "healthy leader for 5 election timeouts.",
     Progress, on::kVerdict, Topic::kGeneral, Level::kBlackBox},
    {"linearizability",
     "The history of client operations is linearizable: one copy of the store "
     "that runs one operation at a time could have produced it (Raft paper "
     "§8).",
     Linearizable, on::kVerdict, Topic::kClients, Level::kBlackBox},
    {"persists_before_sending",
     "A node makes its term, its vote and its entries durable before it sends "
     "a response that depends on them. It makes its own vote durable before "
     "it leads (Raft paper §5, figure 2).",
     PersistsBeforeSending,
     on::kStanding | on::kSentAppendAnswer | on::kSentVoteAnswer,
     Topic::kDurability},
    {"election_safety",
     "At most one leader is elected in a term (Raft paper, figure 3).",
     ElectionSafety, on::kStanding, Topic::kElections, Level::kProtocol},
    {"votes_are_for_the_log",
     "A vote names the last entry of the log that it was granted for, and a "
     "candidate counts only votes for its current log. A crash may have "
     "removed entries since it requested the votes (Raft paper §5.4.1).",
     VotesAreForTheLog, on::kSentVoteAnswer | on::kGotBallot,
     Topic::kElections},
    {"elected_by_its_log",
     "A node is elected only if its log is at least as up-to-date as the logs "
     "of a quorum of its voters (Raft paper §5.4.1).",
     ElectedByItsLog, on::kStanding, Topic::kElections, Level::kProtocol},
    {"leader_append_only",
     "A leader never removes or overwrites entries in its own log (Raft "
     "paper, figure 3).",
     LeaderAppendOnly, on::kLog, Topic::kReplication, Level::kProtocol},
    {"logs_grow_in_a_term",
     "While a node stays in a term, it keeps all its entries of that term "
     "(Raft paper §5.3).",
     LogsGrowInATerm, on::kLog, Topic::kReplication, Level::kProtocol},
    {"log_matching",
     "If two logs have an entry with the same index and term, that entry and "
     "all earlier entries are identical (Raft paper, figure 3).",
     LogMatching, on::kLog, Topic::kReplication, Level::kProtocol},
    {"commits_own_term",
     "A leader commits by counting replicas only for entries of its own term "
     "(Raft paper §5.4.2).",
     CommitsOwnTerm, on::kCommit, Topic::kCommitment, Level::kProtocol},
    {"only_voters_are_elected",
     "A node is elected only if it is a voter in its own membership (Raft "
     "paper §6).",
     OnlyVotersAreElected, on::kStanding, Topic::kMembership, Level::kOptional},
    {"removed_leaders_step_down",
     "With step-down on removal enabled, a leader steps down when it is "
     "removed or demoted (Raft paper §6).",
     RemovedLeadersStepDown, on::kLeading, Topic::kMembership},
    {"commits_what_it_may",
     "A leader commits an entry of its term as soon as it knows that a quorum "
     "has the entry (Raft paper §5.3).",
     CommitsWhatItMay, on::kLeading, Topic::kCommitment},
    {"roles_are_clear",
     "A leader records itself as the current leader, and a candidate records "
     "no leader (Raft paper §5.2).",
     RolesAreClear, on::kLeading | on::kCampaigning, Topic::kElections,
     Level::kOptional},
    {"leases_are_honoured",
     "With check-quorum, a node grants no vote or pre-vote for an election "
     "timeout after a message from its leader, except during a leadership "
     "transfer (Raft thesis §4.2.3).",
     LeasesAreHonoured, on::kGotBallot, Topic::kLeases},
    {"one_change_at_a_time",
     "A leader appends no membership change while its log has an unapplied "
     "one (Raft thesis §4.1).",
     OneChangeAtATime, on::kLog, Topic::kMembership},
    {"changes_are_taken",
     "A leader appends a proposed membership change if it has applied all "
     "earlier changes and an entry of its own term (Raft thesis §4.1).",
     ChangesAreTaken, on::kLog, Topic::kMembership},
    {"match_is_durable",
     "A follower's log is durable up to the match index that the leader has "
     "for that follower (Raft paper §5.3).",
     MatchIsDurable, on::kLeading, Topic::kDurability},
    {"match_never_retreats",
     "Within a term, a leader never lowers a follower's match index (Raft "
     "paper, figure 2).",
     MatchNeverRetreats, on::kPeers, Topic::kReplication, Level::kProtocol},
    {"progress_is_consistent",
     "For every follower, the leader has match index < next index <= last "
     "index + 1, and appends are in flight only in the replicate state (Raft "
     "thesis §10.2.1).",
     ProgressIsConsistent, on::kLeading, Topic::kReplication, Level::kOptional},
    {"limits_are_kept",
     "Message sizes, appends in flight, batches of applied entries and "
     "uncommitted entries stay within their configured limits.",
     LimitsAreKept, on::kLeading | on::kSentAppend | on::kApplying,
     Topic::kReplication},
    {"acknowledged_writes_survive",
     "A write that was acknowledged to a client is committed, and every later "
     "leader has it (Raft paper §8).",
     AcknowledgedWritesSurvive, on::kCallAnswered | on::kStanding,
     Topic::kClients},
    {"leader_completeness",
     "An entry that is committed in a term is in the log of every leader of a "
     "later term (Raft paper, figure 3).",
     LeaderCompleteness, on::kStanding, Topic::kCommitment, Level::kProtocol},
    {"state_machine_safety",
     "No two nodes apply different entries at the same index (Raft paper, "
     "figure 3).",
     StateMachineSafety, on::kApplying, Topic::kApplying, Level::kBlackBox},
    {"committed_never_differs",
     "All nodes commit the same entry at an index, and a committed entry is "
     "never replaced (Raft paper §5.4.3).",
     CommittedNeverDiffers, on::kCommit | on::kLog, Topic::kCommitment,
     Level::kProtocol},
    {"one_vote_per_term",
     "A node votes for at most one candidate in a term, even across crashes "
     "(Raft paper §5.2).",
     OneVotePerTerm, on::kHardState | on::kSentVoteAnswer | on::kStanding,
     Topic::kElections, Level::kProtocol},
    {"term_never_retreats",
     "A node's term is monotonic. After a crash it is at least the term of "
     "the node's last vote or acknowledgement (Raft paper, figure 2).",
     TermNeverRetreats,
     on::kStanding | on::kSentAppendAnswer | on::kSentVoteAnswer,
     Topic::kElections, Level::kProtocol},
    {"commit_never_retreats",
     "While a node is up, its commit index is monotonic, and applied index <= "
     "commit index <= last index (Raft paper, figure 2).",
     CommitNeverRetreats, on::kCommit | on::kOutOfOrder, Topic::kCommitment,
     Level::kProtocol},
    {"hard_states_never_retreat",
     "The term and the commit index on disk are monotonic, and the log on "
     "disk reaches that commit index (Raft paper, figure 2).",
     HardStatesNeverRetreat, on::kHardState, Topic::kDurability},
    {"leases_rest_on_promises",
     "While a leader holds a read lease, a quorum of its voters refuses to "
     "elect another node (Raft thesis §6.4.1).",
     LeasesRestOnPromises, on::kHoldingLease, Topic::kLeases},
    {"leases_are_exclusive",
     "While a leader holds a read lease, no other node is elected (Raft "
     "thesis §6.4.1).",
     LeasesAreExclusive, on::kStanding, Topic::kLeases},
    {"quorum_is_checked",
     "With check-quorum, a leader stays leader if and only if a quorum has "
     "responded within an election timeout (Raft thesis §6.2).",
     QuorumIsChecked, on::kLeadersTicks, Topic::kLeases},
    {"snapshots_go_to_active_peers",
     "A leader sends a snapshot only to a peer that has responded since the "
     "last quorum check, because a snapshot is large and an inactive peer "
     "would probably not receive it (as in etcd/raft).",
     SnapshotsGoToActivePeers, on::kPeers, Topic::kReplication},
    {"acknowledges_its_commit",
     "A follower that receives a snapshot, or an append that starts below its "
     "commit index, acknowledges exactly its commit index. The leader may not "
     "have the follower's later entries (as in etcd/raft).",
     AcknowledgesItsCommit, on::kSentAppendAnswer, Topic::kReplication},
    {"older_writes_count_for_nothing",
     "With asynchronous storage, a node ignores write completions from "
     "earlier terms. The entries may have been truncated since, and appended "
     "again without being written (as in etcd/raft).",
     OlderWritesCountForNothing, on::kLog, Topic::kDurability},
    {"stable_is_durable",
     "Entries and snapshots that a node treats as durable are on its disk. "
     "When no write is pending, the node treats its whole log as durable "
     "(Raft paper §5, figure 2).",
     StableIsDurable, on::kEveryStep, Topic::kDurability},
    {"campaigns_by_its_membership",
     "A node starts no election while it has a committed but unapplied "
     "membership change, because it would count votes in an outdated "
     "membership (as in etcd/raft).",
     CampaignsByItsMembership, on::kStanding, Topic::kMembership},
    {"leaders_are_heard",
     "An append, a heartbeat or a snapshot from the current leader resets a "
     "follower's election timer (Raft paper §5.2).",
     LeadersAreHeard, on::kGotLeadersWord, Topic::kElections},
    {"stragglers_are_told",
     "A node responds with its own term to a pre-vote of an earlier term. It "
     "does the same for a stale candidate or leader that might otherwise "
     "never learn of that term (as in etcd/raft).",
     StragglersAreTold, on::kGotOlderTerm, Topic::kElections},
    {"claims_are_heard",
     "A vote rejection can name an entry that its sender knows to be "
     "committed. If the sender is one of the node's voters and the node has "
     "that entry, the node commits it even if the rejection is from an "
     "earlier term. The node might otherwise never learn of the commit.",
     ClaimsAreHeard, on::kGotOlderTerm, Topic::kCommitment},
    {"longer_logs_get_time",
     "After a vote request from a node that has a longer log and is not among "
     "its voters, a node starts no election for one election timeout. The two "
     "could otherwise keep raising each other's term, although only one of "
     "them can win.",
     LongerLogsGetTime, on::kStanding, Topic::kElections},
    {"transfers_end",
     "A leadership transfer ends after one election timeout, even if the "
     "request is repeated (Raft thesis §3.10).",
     TransfersEnd, on::kHandingOver, Topic::kTransfer},
    {"applied_contiguous",
     "A node applies entries in index order, without gaps or repeats (Raft "
     "paper §5.3).",
     AppliedContiguous, on::kApplying | on::kStanding, Topic::kApplying},
    {"snapshots_cover_entries",
     "After a node accepts a snapshot, it does not apply the entries that the "
     "snapshot covers, because it already uses the snapshot's membership.",
     SnapshotsCoverEntries, on::kApplying, Topic::kApplying},
    {"membership_agrees",
     "Nodes with the same applied index have the same membership, and that "
     "membership is valid (Raft paper §6).",
     MembershipAgrees, on::kApplying, Topic::kMembership},
    {"changes_are_made",
     "A committed membership change that the application accepts produces the "
     "specified membership. If the change is invalid, the library reports the "
     "failure to the application (Raft thesis §4.1, §4.3).",
     ChangesAreMade, on::kApplying, Topic::kMembership},
    {"state_machines_agree",
     "State machines with the same applied index have the same state (Raft "
     "paper §2).",
     StateMachinesAgree, on::kApplying, Topic::kApplying},
    {"reads_are_fresh",
     "A read reflects every operation that completed before the read started "
     "(Raft thesis §6.4).",
     ReadsAreFresh, on::kCallAnswered, Topic::kClients, Level::kBlackBox},
    {"older_terms_change_nothing",
     "A message from an earlier term does not change a node's term, vote or "
     "role. The only exception is that a candidate may abandon its election "
     "if the message raises its commit index (Raft paper §5.1).",
     OlderTermsChangeNothing, on::kStanding, Topic::kElections},
    {"transfers_are_asked_for",
     "Only the leader of a term sends MsgTimeoutNow, and only to a voter. A "
     "candidate marks its vote request as a leadership transfer only after it "
     "has received that message (Raft thesis §3.10).",
     TransfersAreAskedFor, on::kSentCampaign, Topic::kTransfer},
    {"campaigns_have_a_cause",
     "A node starts an election only after an election timeout without a "
     "leader's message or a granted vote, on a request from its application "
     "or its leader, or after winning a pre-vote. No other message starts one "
     "(Raft paper §5.2).",
     CampaignsHaveACause, on::kStanding | on::kSentCampaign, Topic::kElections},
    {"leaders_are_answered",
     "A follower responds to appends, snapshots and heartbeats from the "
     "leader of its term, even if they contain nothing new (Raft paper §5.3).",
     LeadersAreAnswered, on::kOwing | on::kGotLeadersWord, Topic::kReplication},
    {"match_is_acknowledged",
     "A leader's match index for a peer equals the highest index that the "
     "peer has acknowledged in the leader's term (Raft paper §5.3).",
     MatchIsAcknowledged, on::kPeers | on::kGotAppendAnswer,
     Topic::kReplication},
    {"commits_what_it_was_told",
     "When a message raises the commit index of a node that is not the "
     "leader, the new index is at most the commit index in the message. For "
     "an append, it is also at most the append's last index (Raft paper §5.3).",
     CommitsWhatItWasTold, on::kCommit, Topic::kCommitment},
    {"applied_never_retreats",
     "A node's applied index is monotonic and is not ahead of its state "
     "machine (Raft paper §5.3, figure 2).",
     AppliedNeverRetreats, on::kOutOfOrder, Topic::kApplying},
    {"responses_match_requests",
     "Every response matches a delivered request, and has the term in which "
     "the node handled that request. An accepted append is acknowledged with "
     "its last index, and a rejected one names its previous index. A granted "
     "pre-vote has the requested term, and a stale leader gets index 0 (Raft "
     "paper, figure 2).",
     ResponsesMatchRequests, on::kSentResponse, Topic::kReplication},
    {"messages_are_addressed",
     "Every message goes to another node of the cluster and names its sender. "
     "A forwarded message goes to the leader and keeps its first sender.",
     MessagesAreAddressed, on::kSentIndirectly, Topic::kGeneral},
    {"transfers_follow_the_log",
     "A leader sends MsgTimeoutNow only to a node that has acknowledged its "
     "whole log, and as soon as that node has (Raft thesis §3.10). Needs the "
     "I/O mode atomic or node.",
     TransfersFollowTheLog, on::kSentCampaign | on::kHandingOver,
     Topic::kTransfer},
    {"reads_are_confirmed",
     "A leader confirms a read when, and only when, a quorum has responded to "
     "heartbeats that were sent after the read started. A joint membership "
     "needs both majorities; a sole voter or a valid lease needs no heartbeats "
     "(Raft thesis §6.4). Needs the I/O mode atomic or node.",
     ReadsAreConfirmed, on::kReads, Topic::kClients},
    {"heartbeats_are_regular",
     "A leader sends every peer a heartbeat once in each heartbeat interval "
     "(Raft paper §5.2). Needs the I/O mode atomic or node.",
     HeartbeatsAreRegular, on::kLeadersTicks, Topic::kElections},
    {"resources_are_bounded",
     "After an fsync or a compaction, a node has no more snapshot files than "
     "it is configured to keep, and no log segment that they make obsolete. It "
     "leaks no open or temporary file, even after an error. A bounded session "
     "table stays within its bound and keeps the most recent clients. A "
     "threaded node and a server stay within "
     "their size limits. Under steady load, a server's heap, connections, "
     "timers and files level off.",
     ResourcesAreBounded, on::kResources, Topic::kDurability},
});

}  // namespace

std::span<const Invariant> All() { return kAll; }

}  // namespace invariants
