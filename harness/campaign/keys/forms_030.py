"""The evidence forms of release 0.3.0 and their keys, by invariant. Frozen.

In a form, '#' is a masked number, '*' matches any text, and '@' matches a
message type, which the key repeats.
"""

FORMS = {
    "acknowledged_writes_survive": {
        "node # acknowledged entry # to client # with commit #": "not_committed",
        "node # leads term # without entry # of term #, which a client *": "missing_on_leader",
    },
    "acknowledges_its_commit": {
        "* refuses # to # after a snapshot": "rejected.snapshot",
        "* refuses # to # after an append": "rejected.append",
        "* acknowledges # to # after a snapshot": "wrong_index.snapshot",
        "* acknowledges # to # after an append": "wrong_index.append",
    },
    "applied_contiguous": {
        "node # applied entry # where # was next": "out_of_order",
        "node # says that # is applied, but it is #": "wrong_applied_index",
    },
    "applied_never_retreats": {
        "node # took # for applied, and takes #": "decreased",
        "node # takes # for applied, and # is": "ahead_of_state_machine",
    },
    "campaigns_by_its_membership": {
        "* with # membership changes in between": "committed_change",
        "* all but the last are committed": "several_changes",
    },
    "campaigns_have_a_cause": {
        "* after # ticks, and its election timeout is #": "before_timeout",
        "* because of @ of term # from #": "on_message.@",
        "* and no time has passed": "no_input",
    },
    "changes_are_made": {
        "*: it is no change": "undecodable",
        "*: the application was not asked for it": "not_offered",
        "*: the application had refused it, and was told so": "vetoed_and_failed",
        "*: it cannot be made, and the application was not told": "failure_not_reported",
        "*: it can be made, and was not": "valid_change_failed",
        "* and has *, where it leads to *": "wrong_result",
    },
    "changes_are_taken": {
        "* an empty entry at index #, though none was pending": "replaced_by_empty_entry",
    },
    "claims_are_heard": {
        "* has it, and takes # for the last that is": "commit_index_ignored",
    },
    "commit_never_retreats": {
        "node # went from commit # to #": "decreased",
        "node # has applied #, committed # and a log up to #": "out_of_range",
    },
    "commits_own_term": {
        "* committed entry # of term # by counting": "earlier_term",
    },
    "commits_what_it_may": {
        "* a quorum has entry #, and has committed only #": "not_committed",
    },
    "commits_what_it_was_told": {
        "* has committed # after @ of term # from #, *": "beyond_message.@",
    },
    "committed_never_differs": {
        "* where one of term # was committed": "different_term",
    },
    "elected_by_its_log": {
        "*: # of # voters have more": "stale_log",
    },
    "election_safety": {
        "node # was elected in term # twice": "elected_twice",
        "nodes # and # both lead term #": "two_leaders",
    },
    "hard_states_never_retreat": {
        "the disk of node # goes from term # to #": "term_decreased",
        "the disk of node # goes from commit # to #": "commit_decreased",
        "* has commit #, and a log that ends at #": "commit_beyond_log",
    },
    "leader_append_only": {
        "node # leads term # and cut its log from # on": "truncated",
    },
    "leader_completeness": {
        "node # leads term # without entry # of term #, *": "missing_entry",
    },
    "leaders_are_answered": {
        "* has got entries or a snapshot from its leader #, *": "append",
        "* has got a heartbeat from its leader #, *": "heartbeat",
    },
    "leaders_are_heard": {
        "* and its election timer is at #": "timer_not_reset",
    },
    "leases_are_exclusive": {
        "* while leader # of an older term holds a lease": "elected_during_lease",
    },
    "leases_are_honoured": {
        "* bound by a lease, helps node # to be elected *": "voted_during_lease",
    },
    "leases_rest_on_promises": {
        "* holds a lease, and # of # voters keep to it": "no_quorum",
    },
    "limits_are_kept": {
        "* than # that are not acknowledged": "unacknowledged_appends",
        "* than # bytes that are not acknowledged, *": "unacknowledged_bytes",
        "* # entries of # bytes in one append, *": "message_size",
        "* # entries of # bytes applied at once, *": "apply_batch_size",
        "* and one more entry handed out to be applied, *": "applying_size",
        "* # appends in flight to node #, *": "inflight_appends",
        "* # bytes and one more append in flight to node #, *": "inflight_bytes",
        "* # bytes that are not applied, *": "uncommitted_size",
    },
    "log_matching": {
        "* with content *, where * was seen before": "different_content",
        "* after one of term #, where term # was *": "different_previous_term",
    },
    "logs_grow_in_a_term": {
        "* had entry # of that term, and has it no more": "entry_lost",
    },
    "longer_logs_get_time": {
        "node # campaigns # ticks after one whose log is *": "campaigned_early",
    },
    "match_is_acknowledged": {
        "*; it did so up to #, and hears of #": "wrong_match",
    },
    "match_is_durable": {
        "* for entries up to #, where only # are durable": "not_durable",
    },
    "match_never_retreats": {
        "leader # took back the match of node # from # to #": "decreased",
    },
    "membership_agrees": {
        "*: it has no voters": "no_voters",
        "*: it is not joint and has to be left": "joint_fields_set",
        "*: a learner votes": "learner_is_voter",
        "*: a voter to be demoted is not leaving": "demoted_not_outgoing",
        "* before it had other incoming voters": "wrong_voters_after_joint",
        "* before it led to other learners": "wrong_learners_after_joint",
        "*: it goes by another membership": "node_differs",
        "*: another was seen at index #": "nodes_differ",
    },
    "older_terms_change_nothing": {
        "* got @ of term # from #, and goes to term #": "term_changed.@",
        "* got @ of term # from #, and votes for # after #": "vote_changed.@",
        "* got @ of term # from #, and campaigns": "campaign_started.@",
        "* got @ of term # from #, and leads": "became_leader.@",
        "* got @ of term # from #, and campaigns no more": "campaign_ended.@",
        "* got @ of term # from #, and leads no more": "stepped_down.@",
    },
    "older_writes_count_for_nothing": {
        "* heard of a write of term #, and takes more *": "stale_completion",
    },
    "one_change_at_a_time": {
        "* while # others in its log are not applied": "overlapping_changes",
    },
    "one_vote_per_term": {
        "* had a vote for # in term #, and has one for #": "stored_vote_changed",
        "node # voted for # and for # in term #": "two_votes",
    },
    "only_voters_are_elected": {
        "* and is no voter of its own membership": "not_a_voter",
    },
    "persists_before_sending": {
        "node # leads term #, but its own vote is not durable *": "own_vote",
        "node # sent @ of term # to #, but that term is not durable *": "term.@",
        "node # sent @ of term # to #, but that vote is not durable *": "vote.@",
        "node # sent @ of term # to #, but entry # is not durable *": "entry.@",
    },
    "progress": {
        "*: nobody leads": "no_leader",
        "*: client # has no answer to its read": "read_unanswered",
        "*: client # has no answer to its write": "write_unanswered",
        "*: no new write was asked for": "no_new_write",
        "*: leader # has entries up to #, committed # and *": "leader_behind",
        "*: a joint membership is not left": "joint_not_left",
        "*: node # has applied # entries, leader # #": "member_behind",
        "*: nothing commits after entry #": "no_commit",
        "*: leader # does not hand over to node #": "transfer_stuck",
        "*: round # does not come to rest within # actions": "message_storm",
    },
    "progress_is_consistent": {
        "*: match is not below next": "match_not_below_next",
        "*: next is beyond the log": "next_beyond_log",
        "*: no append has bytes": "bytes_without_appends",
        "*: only a peer that replicates has *": "inflight_without_replication",
        "*: it awaits a snapshot that it does not need": "needless_snapshot",
        "*: a new peer counts as silent": "new_peer_inactive",
    },
    "quorum_is_checked": {
        "* stays, though it heard from no quorum": "stayed_without_quorum",
        "* steps down, though it heard from a quorum": "stepped_down_with_quorum",
    },
    "reads_are_fresh": {
        "* but index # was answered before it began": "stale_read",
    },
    "removed_leaders_step_down": {
        "node # still leads term #, is to step down *": "still_leader",
    },
    "roles_are_clear": {
        "node # leads term # and takes # for its leader": "leader",
        "node # campaigns in term # and takes # for its leader": "candidate",
    },
    "snapshots_cover_entries": {
        "* which a snapshot of # covers that it has *": "covered_entry_applied",
    },
    "snapshots_go_to_active_peers": {
        "* a snapshot, though it has not heard from it": "inactive_peer",
    },
    "stable_is_durable": {
        "node # takes a snapshot of # for durable, *": "snapshot_not_durable",
        "*, but nothing is left to write": "unstable_when_idle",
        "*, but its disk ends at #": "beyond_disk",
        "*, but the disk has an entry of term # there, *": "different_term",
    },
    "state_machine_safety": {
        "* where one of term # with * was applied before": "different_entry",
    },
    "state_machines_agree": {
        "the state of node # at index # is *": "different_state",
    },
    "stragglers_are_told": {
        "* got @ of term # from # and says nothing": "no_response.@",
    },
    "term_never_retreats": {
        "node # went from term # to term #": "decreased",
        "* in term # after an answer in term #": "response_term_decreased",
    },
    "transfers_are_asked_for": {
        "* node # @ of term *, without leading that term": "sender_not_leader.@",
        "* node # @ of term *, which does not vote": "target_not_voter.@",
        "* node # @ of term *, with a pre-vote": "pre_vote.@",
        "* node # @ of term *, and no leader of term # did": "never_requested.@",
        "* node # @ of term *, and has not heard so *": "request_not_received.@",
    },
    "transfers_end": {
        "leader # still hands over to # after # ticks": "not_aborted",
        "leader # gives its transfer to # more time: *": "timer_reset",
    },
    "votes_are_for_the_log": {
        "* and does not say for which log": "log_not_named",
        "node # counts the vote of # in term # for a log *": "other_log_counted",
    },
}
