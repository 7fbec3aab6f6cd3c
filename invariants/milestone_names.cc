// What milestones are called, and what each means to somebody who reads a
// report.
#include <array>

#include "invariants/milestones.h"

namespace invariants {
namespace {

struct Row {
  std::string_view name;
  std::string_view meaning;
};

// In the order of the enumerators.
constexpr auto kRows = std::to_array<Row>({
    {"leader elected",
     "A node won an election. The cluster's first election counts."},
    {"leader re-elected",
     "A node won an election after the cluster had already had a leader."},
    {"leader stepped down for a later term",
     "A leader saw a later term and became a follower."},
    {"leader stepped down by check-quorum",
     "A leader stepped down within its term because no quorum responded for "
     "an election timeout."},
    {"leader removed",
     "A leader applied the membership change that removed it from the voters."},
    {"campaign forced",
     "A node started an election on request, before its election timeout."},
    {"pre-vote granted", "A node granted a pre-vote (Raft thesis §9.6)."},
    {"pre-vote refused", "A node rejected a pre-vote."},
    {"vote refused", "A node rejected a vote request."},
    {"vote refused for a stale log",
     "A node that had not voted in the term rejected a vote request, because "
     "the candidate's log was less up-to-date than its own."},
    {"vote request ignored for a lease",
     "A node ignored a vote request for a later term, because it had recently "
     "received a message from its leader."},
    {"transfer done", "A leader transferred leadership to the requested node."},
    {"transfer aborted",
     "A leader aborted a leadership transfer and stayed leader."},
    {"leader forgotten",
     "A follower forgot its leader on request (ForgetLeader)."},
    {"append rejected",
     "A follower rejected an append, because the preceding entry was missing "
     "from its log or had another term."},
    {"log conflict truncated",
     "A follower replaced conflicting entries from an earlier leader."},
    {"peer reported unreachable",
     "The application reported to a leader that a peer is unreachable."},
    {"inflights full",
     "A leader reached its limit of unacknowledged appends to a peer."},
    {"message cut by its size limit",
     "A leader had more entries to send than fit into one message."},
    {"application paged",
     "A node applied its committed entries in several batches, because "
     "together they exceeded the size limit."},
    {"proposal dropped",
     "A node dropped a proposal: there was no leader, a leadership transfer "
     "was in progress, or too many bytes were unapplied."},
    {"proposal forwarded",
     "A leader appended a proposal that a follower had forwarded."},
    {"snapshot sent",
     "A leader sent a snapshot to a peer that needed compacted entries."},
    {"snapshot installed",
     "A node replaced its state machine and its log with a snapshot."},
    {"snapshot refused", "A node ignored a snapshot that it did not need."},
    {"snapshot reported as failed",
     "The application reported to a leader that a snapshot was not delivered."},
    {"membership entry applied",
     "A node applied a membership change entry, whether or not the change "
     "took effect."},
    {"membership change refused when applied",
     "A committed membership change was invalid or obsolete, so a node "
     "rejected it. All nodes reject the same changes."},
    {"joint membership entered",
     "A node entered joint consensus, in which decisions need two majorities "
     "(Raft paper §6)."},
    {"joint membership left",
     "A node applied the change that ends joint consensus."},
    {"joint membership left under another leader",
     "The cluster entered joint consensus under one leader and left it under "
     "a later one."},
    {"learner promoted", "A learner became a voter."},
    {"voter demoted",
     "A voter became a learner, either directly or at the end of joint "
     "consensus."},
    {"node joined with an empty disk",
     "A node without a log received its first state in a snapshot."},
    {"node crashed", "A node's process stopped without warning."},
    {"unsynced writes lost", "A crash lost writes that had not been fsynced."},
    {"disk failed", "A disk write failed, and the node stopped."},
    {"node restarted", "A node restarted from its disk."},
    {"write acknowledged", "A client received the acknowledgement of a write."},
    {"repeated command applied once",
     "A client retried a write that had already taken effect, and the write "
     "was not applied twice."},
    {"read answered", "A client received the result of a read."},
    {"read confirmed by a quorum",
     "A leader served a read after a quorum had confirmed its leadership "
     "(ReadIndex)."},
    {"read answered by a lease",
     "A leader served a read under its lease, without contacting other nodes "
     "(Raft thesis §6.4.1)."},
    {"read forwarded",
     "A follower served a read that it had forwarded to its leader."},
    {"read refused", "A node rejected a read, which the client can retry."},
    {"settled",
     "The liveness phase ran to its end. In this phase all faults stop, "
     "except those that the run allows to last."},
    {"inflights full of bytes",
     "A leader reached its limit of unacknowledged bytes to a peer."},
    {"proposal over the size limit",
     "A leader rejected a proposal because too many bytes were unapplied."},
    {"link full",
     "The network dropped a message because the link between two nodes was "
     "full."},
    {"follower found by probes",
     "A leader found the point where a follower's log matches its own, by "
     "probing with one append at a time."},
    {"follower caught up by a snapshot",
     "A follower that had needed a snapshot resumed normal replication."},
    {"restarted from a snapshot",
     "A node restarted from a snapshot that it had created or received, not "
     "from its initial state."},
    {"entries kept without their term",
     "A crash kept entries of a term but lost the write of that term itself."},
    {"straggler told",
     "A node responded to a message from an earlier term, so that the sender "
     "learns the later term."},
    {"commit learned from a claim",
     "A node learned from a vote rejection that entries are committed."},
    {"write of an older term ignored",
     "A node ignored the completion of a storage write that it had issued in "
     "an earlier term."},
    {"vote for another log ignored",
     "A candidate ignored a vote that was granted for a log that the "
     "candidate has since lost or changed."},
    {"log segment cut",
     "A node's write-ahead log continued in a new segment file."},
    {"disk full", "A write failed because the disk was full."},
    {"restarted after a kill",
     "A node restarted after its process was killed. The machine stayed up, "
     "so writes without an fsync survived."},
    {"torn tail cut off",
     "A restarting node removed a partly written record from the end of its "
     "log."},
    {"restarted from an older snapshot",
     "A restarting node could not use its newest snapshot and loaded an older "
     "one."},
    {"chunked snapshot finished",
     "A threaded node installed a snapshot that it had received in several "
     "chunks."},
    {"chunked snapshot resumed",
     "A leader began a snapshot again, and skipped chunks that the follower "
     "already had."},
    {"chunked snapshot met a restart",
     "A threaded node restarted after it had acknowledged a part of a snapshot "
     "that it still needed."},
    {"chunked snapshot met a new leader",
     "A threaded node that had acknowledged a part of a snapshot received a "
     "message from the leader of a later term."},
    {"proposals batched",
     "A leader wrote several proposals that had reached its loop as one batch "
     "(batch_delay_max)."},
    {"proposal forwarded again",
     "A follower forwarded an idempotent proposal a second time, without a new "
     "call."},
    {"ids published",
     "A leader applied the entry in which it had published the ids of the "
     "cluster and its members."},
    {"lease limited by a voter",
     "A leader received a lease promise that was shorter than its own election "
     "timeout."},
    {"restarted with a shorter timeout",
     "A node that had promised a lease restarted with a shorter election "
     "timeout."},
    {"sick leader yielded",
     "A leader began a leadership transfer while it reported a stalled or full "
     "disk."},
    {"results at their limit",
     "The results that waited for a node's loop reached result_bytes_max."},
    {"proposal refused for space",
     "NodeOptions::admit refused a proposal because of low disk space."},
    {"chunked snapshot damaged",
     "A threaded node rejected a snapshot of which a chunk had been corrupted "
     "in transit."},
    {"chunked snapshot lost a reply",
     "The network dropped the reply to a chunk."},
    {"chunked snapshot lost its sender",
     "A leader went down after it had sent only a part of a snapshot."},
    {"chunked snapshot met a newer one",
     "A leader sent a chunk of a snapshot that was not its newest."},
    {"chunked snapshot survived a power cut",
     "After a power cut, a threaded node restarted from a snapshot that it had "
     "received in chunks."},
    {"snapshot removed before it was read",
     "A threaded node tried to open a snapshot for a follower, but had already "
     "removed the file for a newer one."},
    {"unreadable file read",
     "A threaded node tried to read a file that stays unreadable until it "
     "restarts."},
    {"ids learned from a snapshot",
     "A threaded node installed a snapshot in place of an entry that had "
     "published ids."},
    {"restarted from a checkpoint",
     "A threaded node restarted with a state on disk and a log that was "
     "compacted without a snapshot of that state."},
    {"refused change replayed",
     "A restarted threaded node passed a membership change that its state on "
     "disk had refused before the restart."},
    {"state on disk restored", "A snapshot replaced a state on disk."},
    {"removed member campaigned",
     "A threaded node received a vote request with a higher term from a member "
     "whose removal it had applied."},
    {"receipt overtaken",
     "A follower received the receipt of a forwarded call after it had "
     "applied the entry."},
    {"forwarded proposal duplicated",
     "A threaded node received a second copy of a stamped proposal."},
    {"probe repeated without entries",
     "A heartbeat response made a leader repeat its probe as an empty "
     "append."},
    {"snapshot met an unfinished one",
     "A threaded node received a snapshot before it had restored the last "
     "one."},
    {"arrived snapshot reported lost",
     "The transport reported a snapshot or chunk as lost although it had "
     "arrived."},
    {"third snapshot in a row",
     "A leader reported that a peer needed one snapshot after another."},
    {"snapshot too large",
     "A threaded node reported a state above snapshot_bytes_max."},
    {"log kept for another member",
     "A follower with a state on disk kept more than log_kept entries, "
     "because another member lacked them."},
    {"older state refused",
     "A threaded node refused to start on a state from before its "
     "checkpoint."},
    {"stalled state machine reported",
     "A threaded node reported that its state machine made no progress."},
    {"transfer to a lagging member refused",
     "A leader refused a leadership transfer to a member that did not "
     "respond or keep up."},
    {"clock passed 32 bits",
     "A threaded node's clock reached 2^31 or 2^32 milliseconds."},
    {"stream ended in good order",
     "A peer's stream ended with a last chunk, as etcd and proxies end it."},
    {"snapshot post failed",
     "The HTTP transport reported a snapshot or a chunk as lost."},
    {"silent connection closed",
     "A server closed a connection that had carried nothing for its time "
     "limit."},
    {"socket buffer full",
     "A server's write waited for space in a socket's buffer."},
    {"client turned away", "An overloaded server responded with 503."},
    {"slow client disconnected",
     "A server closed the connection of a client that had stopped in "
     "mid-request."},
    {"caught up by snapshot under load",
     "A member received a snapshot and caught up while clients kept writing."},
    {"leader that cannot replicate stepped down",
     "A leader whose large frames hung reported it, and stopped sending "
     "heartbeats."},
    {"heartbeats passed a long value",
     "A value crossed a link for more than an election timeout, and the leader "
     "stayed."},
    {"damaged member repaired",
     "A threaded node set its damaged files aside, and started with an empty "
     "log."},
    {"repaired member refilled",
     "A repaired node received an entry from after its repair."},
    {"repair refused",
     "The library detected damage, and refused a repair that would be unsafe "
     "or could not finish."},
    {"obsolete damage survived",
     "A threaded node started without a repair after damage to its oldest "
     "segment."},
    {"digests compared",
     "A threaded node compared its state with a peer's at the same index."},
    {"bit flipped in transit",
     "A server received a stream or a post with a flipped bit."},
    {"replication resumed after a read",
     "A leader sent entries or a snapshot as soon as a background read had "
     "ended."},
    {"rotted snapshot read",
     "A threaded node read a snapshot file with a flipped bit for a peer."},
    {"catch-up interrupted",
     "Under steady load, the links of a server that was catching up were "
     "silent for 2.5 election timeouts."},
    {"member updated",
     "A node of this library applied a change that only updates a member's "
     "context."},
    {"task interrupted",
     "A thread of a threaded node ran in the middle of another thread's "
     "round."},
    {"local read answered", "A call of ReadLocally returned a result."},
    {"state captured", "A call of Capture returned a state."},
    {"status compared",
     "The results of GetStatus, GetGlance and GetIdentity were compared with "
     "the node."},
    {"leader awaited", "A call of WaitForLeader returned a leader."},
    {"blocking call succeeded",
     "The blocking form of a call returned kApplied."},
    {"command too long",
     "A threaded node refused a command of more than command_bytes_max."},
    {"calls at their limit",
     "A threaded node refused a call because calls_max calls were open."},
    {"messages at their limit",
     "A threaded node dropped a message because messages_max messages waited "
     "for its loop."},
    {"message bytes at their limit",
     "A threaded node dropped a message because message_bytes_max bytes waited "
     "for its loop."},
    {"batches at their limit",
     "The state machine of a threaded node had batches_max unfinished "
     "batches."},
    {"snapshot due by size",
     "A threaded node took a snapshot after snapshot_log_bytes_min bytes of "
     "log."},
    {"kept entries at their limit",
     "A compaction kept as many entries as log_kept or log_kept_max allows, "
     "and dropped others."},
    {"kept bytes at their limit",
     "A compaction kept fewer entries than log_kept, because of log_kept_bytes "
     "or log_kept_bytes_max."},
    {"address changed", "A server acknowledged a new address for a member."},
    {"retransmission delayed",
     "A connection stayed silent after its link was healed, until its next "
     "retransmission."},
    {"append cut to the frame limit",
     "A server sent an append of several entries that a small frame limit had "
     "cut short."},
    {"chunk cut to the post limit",
     "A server sent a snapshot chunk that the transport's limit for snapshots "
     "had cut short."},
    {"outbox full",
     "A server reported a loss while more messages or bytes waited for a peer "
     "than its outbox holds."},
    {"request head too long", "A server responded with 431."},
    {"refused request cut off",
     "A server discarded the rest of a refused request for its time limit, and "
     "closed the connection."},
    {"resources compared",
     "A soak test compared each server's heap, connections, timers and files "
     "before and after a doubling of the load."},
    {"unsafe change refused",
     "A leader refused a membership change, because a promoted learner or a "
     "quorum of the new voters had not responded or caught up."},
});
static_assert(kRows.size() == kMilestones);

}  // namespace

std::string_view Name(Milestone milestone) {
  return kRows[static_cast<size_t>(milestone)].name;
}

std::string_view Meaning(Milestone milestone) {
  return kRows[static_cast<size_t>(milestone)].meaning;
}

}  // namespace invariants
