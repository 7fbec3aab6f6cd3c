#include "harness/backends/server/checks/cause_watch.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>

#include "harness/backends/server/servers.h"
#include "raft/durable/snapshots/snapshot_file.h"

namespace harness::server_sim {
namespace {

using causes::Cost;
using causes::Fact;
using causes::PeerFact;

// A fault may show its first effect so much later, and a lost connection may be
// reported so much later.
constexpr Micros kAftermath = kElectionTimeout;

}  // namespace

ProcessWatch::ProcessWatch(Run& run, Servers& servers, NodeId id)
    : run_(run),
      servers_(servers),
      id_(id),
      observer_(run.facts(), id, [&run, id](invariants::Violation violation) {
        run.ReportLast(id, std::move(violation));
      }) {}

void ProcessWatch::Join(raft::NodeOptions& options) {
  options.watcher = this;
  calls_max_ = options.calls_max;
  observer_.Configure(options);
}

// Run::facts sets the time of the facts that the observer notes.
void ProcessWatch::Stepping(raft::DriverInput input,
                            const raft::Message* /*message*/) {
  const HeapOwner harness;
  run_.facts();
  observer_.Observe();
  if (input == raft::DriverInput::kTick) observer_.CountTick();
}

void ProcessWatch::Heard(const raft::Message& message) {
  const HeapOwner harness;
  run_.facts();
  observer_.Observe();
  observer_.Heard(message);
}

void ProcessWatch::Said(const raft::Message& message) {
  const HeapOwner harness;
  if (message.type == raft::MessageType::kSnap) servers_.causes().NoteFaults();
  observer_.Said(message);
  run_.facts().Note(id_, Fact::kSendsSnapshot,
                    message.type == raft::MessageType::kSnap);
  if (message.type == raft::MessageType::kPreVote ||
      message.type == raft::MessageType::kVote)
    CheckCampaign(message);
}

void ProcessWatch::Wrote(const raft::SnapshotPtr& snapshot,
                         std::span<const raft::Entry> /*entries*/,
                         const raft::HardState* /*hard_state*/) {
  observer_.Wrote(snapshot);
}

void ProcessWatch::HandedOut(const raft::Batch& batch) {
  observer_.HandedOut(batch);
  servers_.memberships().HandedOut(batch);
}

// Either kind of request names the term after the one that its sender gives up.
// A leader of an earlier term than that cannot reach the sender's timer. The
// pre-votes for a term, or the order to campaign, may have been delayed for any
// time.
void ProcessWatch::CheckCampaign(const raft::Message& request) {
  const Micros first = servers_.causes().NoteCampaign(request.term);
  const NodeId leader = servers_.Leader();
  if (leader == raft::kNone) return;
  const raft::Term term = servers_.GlanceOf(leader).term;
  if (term + 1 < request.term) return;
  causes::Evidence evidence = {run_.facts(), id_,
                               run_.Ago(2 * kElectionTimeout), leader};
  run_.Demand(Cost::kCampaign, evidence,
              "member {} campaigns beside member {}, which leads in term {}",
              id_, leader, term);
  if (request.type != raft::MessageType::kVote || request.term <= term) return;
  evidence.since = run_.Ago(run_.now() - first + (2 * kElectionTimeout));
  evidence.voters = servers_.watch(leader).voters();
  run_.facts().Note(id_, Fact::kLacksPreVote, run_.settings.pre_vote == 0);
  run_.facts().Note(id_, Fact::kHasOtherVoters, voters_ != evidence.voters);
  run_.Demand(Cost::kNewTerm, evidence,
              "member {} ends term {}, in which member {} leads", id_, term,
              leader);
}

// A leader checks its quorum over the last 2 election timeouts at most, and
// gives up stalled replication only while that makes no progress.
void ProcessWatch::Rested(const raft::Glance& glance,
                          const raft::ConfState& members) {
  const HeapOwner harness;
  run_.facts();
  observer_.Observe();
  if (glance.stopped || !servers_.up(id_)) return;
  // The work that a slow thread has left takes a few more rounds.
  const bool is_slow =
      servers_.HasSlowThread(id_) ||
      run_.facts().HeldSince(run_.Ago(kAftermath), id_, Fact::kHasSlowThread);
  observer_.Rested(/*keeps_up=*/!is_slow);
  voters_ = members.voters;
  const bool leads = glance.soft_state.role == raft::Role::kLeader;
  const raft::Term led = std::exchange(led_term_, leads ? glance.term : 0);
  if (leads || led == 0 || led != glance.term) return;
  run_.Demand(Cost::kStepDown,
              {.facts = run_.facts(),
               .node = id_,
               .since = run_.Ago(3 * kElectionTimeout),
               .peer = id_,
               .voters = voters_},
              "member {} steps down in term {}", id_, led);
}

CauseWatch::CauseWatch(Run& run, Servers& servers)
    : run_(run), servers_(servers), pairs_(total_ * total_) {}

CauseWatch::Pair& CauseWatch::PairOf(NodeId a, NodeId b) {
  return pairs_[((a - 1) * total_) + b - 1];
}

// By the committed changes, and by the transport of `a`.
bool CauseWatch::IsMember(NodeId a, NodeId b) {
  return servers_.up(a) && servers_.memberships().IsMember(b) &&
         servers_.messages().IsMember(a, b);
}

// A node learns of free space only when it measures it again.
void CauseWatch::NoteDisk(NodeId id) {
  const node_sim::NodeDisk& disk = servers_.disk(id);
  Disk& seen = disks_[id];
  if (disk.is_limited()) seen.limited_at = run_.now();
  const bool is_limited =
      seen.limited_at != kNever && run_.now() <= seen.limited_at + kAftermath;
  const uint64_t failed = disk.damage().failed_operations;
  causes::Facts& facts = run_.facts();
  facts.Note(id, Fact::kDiskIsLimited, is_limited);
  facts.Note(id, Fact::kFileOperationFailed,
             std::exchange(seen.failed_operations, failed) != failed);
  facts.Note(id, Fact::kHasSlowThread,
             is_limited || (servers_.up(id) && servers_.HasSlowThread(id)));
}

void CauseWatch::NoteFaults() {
  const HeapOwner harness;
  Tcp& tcp = run_.tcp;
  for (NodeId a = 1; a <= total_; ++a) {
    NoteDisk(a);
    for (NodeId b = a + 1; b <= total_; ++b) {
      Micros& cut_at = PairOf(a, b).cut_at;
      const bool is_cut = !tcp.CarriesBothWays(a, b);
      if (is_cut) cut_at = run_.now();
      run_.NoteLink(a, b, PeerFact::kLinkHasFault,
                    is_cut || tcp.link(a, b).hangs_on_large ||
                        tcp.link(b, a).hangs_on_large || !IsMember(a, b) ||
                        !IsMember(b, a));
      run_.NoteLink(a, b, PeerFact::kLinkMayBeConnecting,
                    cut_at != kNever &&
                        run_.now() <= cut_at + run_.settings.silence_limit());
    }
  }
}

// A flipped bit may lengthen a frame, which then holds up all that follow. An
// end that backs off delivers its old bytes later, even if it is closed. A peer
// learns of the end of a process only after the bytes that it has left.
void CauseWatch::NoteConnections() {
  constexpr Micros kAlmostIdleLimit = 119 * kSecond;
  for (const EndpointPtr& dialler : run_.tcp.connections()) {
    const auto at_either_end = [&](const auto& holds) {
      return holds(*dialler) || holds(*dialler->far);
    };
    const NodeId a = dialler->machine;
    const NodeId b = dialler->far->machine;
    const bool is_blocked = at_either_end(
        [](const Endpoint& end) { return end.blocked_since != kNever; });
    const bool may_expire =
        dialler->held && run_.now() >= dialler->active_at + kAlmostIdleLimit;
    if (a == kClientMachine) {
      run_.facts().Note(b, Fact::kClientsAreBusy, is_blocked);
      run_.facts().Note(b, Fact::kCallsAtLimit, may_expire);
      continue;
    }
    run_.NoteLink(a, b, PeerFact::kLinkIsBusy, is_blocked);
    run_.NoteLink(a, b, PeerFact::kLinkHasFault,
                  may_expire || at_either_end([&](const Endpoint& end) {
                    const bool drains = end.orphaned && !end.unsent.empty();
                    return ((end.backs_off || drains) && !end.failed) ||
                           (dialler->held &&
                            (end.silent || end.failed || end.flip_at != 0));
                  }));
  }
}

// Only a fault begins a recovery, so that no harm is its own cause.
void CauseWatch::LookAtLink(NodeId a, NodeId b, Micros interval) {
  const causes::Facts& facts = run_.facts();
  const uint64_t bytes = run_.tcp.link(a, b).bytes + run_.tcp.link(b, a).bytes;
  const uint64_t moved = bytes - std::exchange(PairOf(a, b).bytes, bytes);
  run_.NoteLink(a, b, PeerFact::kLinkIsBusy,
                moved > run_.settings.link_rate() * interval / kSecond / 2);
  ConnectionWatch& connections = servers_.connections();
  const auto has_kept_streams = [&](NodeId from, NodeId to) {
    return connections.HasStreams(from, to) &&
           connections.dialled_at(from, to) + interval < run_.now();
  };
  if (has_kept_streams(a, b) && has_kept_streams(b, a)) return;
  const auto since = run_.Ago(kAftermath);
  run_.NoteLink(a, b, PeerFact::kLinkIsRecovering,
                facts.HeldSince(since, a, b, PeerFact::kLinkHasFault) ||
                    facts.HeldSince(since, a, b, PeerFact::kLinkIsRecovering));
  const Micros redial = run_.settings.redial_ms * kMillisecond;
  run_.Demand(Cost::kNoStream,
              {facts, a, run_.Ago(redial + (2 * kAftermath)), b},
              "members {} and {} lack a stream, or have replaced one", a, b);
}

// Only a disturbance lets a member begin to catch up.
void CauseWatch::LookAtMember(NodeId id, NodeId leader) {
  if (servers_.GlanceOf(id).applied >= commits_.back()) return;
  const causes::Evidence evidence = {run_.facts(), id, run_.Ago(kAftermath),
                                     leader};
  run_.facts().Note(id, Fact::kIsCatchingUp,
                    HasCause(Cost::kSlowCall, evidence));
}

void CauseWatch::CheckFiles(NodeId id) {
  for (const auto& [handle, name] : servers_.disk(id).open_files()) {
    if (!name.contains(".snap")) continue;
    run_.Demand(raft::durable::ParseSnapshotFileName(name)
                    ? Cost::kOpenSnapshotFile
                    : Cost::kPartialSnapshotFile,
                {run_.facts(), id, run_.Ago(kAftermath)},
                "member {} keeps the file {} open", id, name);
  }
}

void CauseWatch::Look(Micros interval) {
  NoteFaults();
  NoteConnections();
  std::shift_right(commits_.begin(), commits_.end(), 1);
  for (NodeId a = 1; a <= total_; ++a) {
    commits_[0] = std::max(commits_[0], servers_.GlanceOf(a).commit);
    for (NodeId b = a + 1; b <= total_; ++b) LookAtLink(a, b, interval);
  }
  const NodeId leader = servers_.Leader();
  for (NodeId id = 1; id <= total_; ++id) {
    if (!servers_.up(id)) continue;
    LookAtMember(id, leader);
    CheckFiles(id);
  }
}

}  // namespace harness::server_sim
