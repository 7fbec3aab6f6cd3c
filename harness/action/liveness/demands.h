// Demands: what must come of a settle phase.
#pragma once

#include <string>
#include <vector>

#include "harness/action/liveness/core.h"
#include "harness/action/liveness/rounds.h"
#include "harness/world/world.h"
#include "invariants/reason.h"
#include "raft/types.h"

namespace harness {

// True if the node is up and in the core.
bool IsHealthy(const Rounds& rounds, raft::NodeId id);
// The voters of both halves, and the learners.
std::vector<raft::NodeId> MembersOf(const raft::ConfState& members);

// What is demanded of a healed core and not there yet, in words; empty if all
// is: a leader, answers to all calls, a new write, and that every member in the
// core has applied all that the leader has.
invariants::Reason Missing(const Rounds& rounds);

// The demand of quiet rounds: a leader, and no lagging voter.
invariants::Reason MissingCatchUp(const Rounds& rounds);
// True if that demand is unmet only for commands that a subject's leader has
// from a snapshot. Its commit index may have restarted at 0, and then need not
// advance before the next write (Raft paper, figure 2).
bool LagsOnlyBehindASnapshot(const Rounds& rounds);
// The first of the initial voters that has applied less than the leader, or
// kNone. Later members may need a new snapshot. REQUIRES: there is a leader.
raft::NodeId LaggingVoter(const Rounds& rounds);
// The first healthy member that lacks commands, or kNone. REQUIRES: the same.
raft::NodeId MemberBehind(const Rounds& rounds);

// The same where some nodes are frayed: only that something commits. `before`
// is the highest commit index in the core when the phase began.
invariants::Reason MissingCommit(const World& world, const Outside& outside,
                                 raft::Index before);
raft::Index HighestCommit(const World& world, const Outside& outside);

// Lets rounds pass until no healthy member of a threaded node's cluster has an
// open read. Returns what is wrong if a read stays open for 5 election timeouts
// while its member is caught up and keeps one leader. REQUIRES: Missing is
// empty.
invariants::Reason AwaitOpenReads(Rounds& rounds);

// One of the healthy members besides the leader, or kNone.
raft::NodeId ChooseFollower(const World& world, const Outside& outside,
                            raft::NodeId leader);

// Sends a write, unless proposal forwarding is off there, and then a read to a
// healthy follower, and to no other node. Returns what is wrong if one of them
// gets no response. REQUIRES: Missing is empty.
invariants::Reason AskAFollower(const World& world, const Outside& outside,
                                Rounds& rounds);

// Of a threaded node's cluster: Missing, and then that the directory ids of the
// healthy members are published.
invariants::Reason MissingOrUnpublished(const Rounds& rounds);

// Makes each kind of call on a threaded leader and on one follower, one after
// the other. Returns what is wrong if one times out without a disturbance. The
// backend judges other failures. REQUIRES: Missing is empty.
invariants::Reason MakeEveryCall(Rounds& rounds);

// A healthy leader hands over to a voter that has all entries. Lets rounds
// pass until it has; returns what is wrong if it does not.
//
// Asked is every leader at once when it is elected, when nobody else's clock
// has ticked since, and again after every election timeout: by then a transfer
// that was under way before is given up. A try counts if all voters of the core
// are in the leader's term: nothing is in its way then, and five are too many.
//
// Other tries may fail, and those end within HandOverBound. Of nodes without
// check-quorum a removed one that campaigns on can lift the term of the heir,
// and not that of a leader that is in its lease. Such an heir hears nothing
// from the leader, ends the campaigns of others with its own, and says so when
// it is three terms ahead (raft/core/lower_term.cc): after three timeouts of
// its own at the latest, and a heartbeat. Then the leader steps down, and there
// is an election as at the beginning of the phase
// (corpus/traces/removed_candidates_delay_a_handover.textproto).
invariants::Reason HandOver(Rounds& rounds);

// Fills the disks of the followers, restarts one of them, and proposes a write,
// which the leader must keep out of its log. The disks stay full. REQUIRES: a
// threaded node's cluster has converged.
invariants::Reason FillAQuorum(Rounds& rounds);

// In rounds: forty times the longest election timeout. Of three nodes of which
// only one can win, one that cannot may be first to campaign many times in a
// row; of forty it is not.
uint64_t ElectionBound(const Setup& setup);
// For a heir to be three terms ahead and to be heard, and for an election then.
uint64_t HandOverBound(const Setup& setup);

}  // namespace harness
