#include "invariants/remember.h"

#include <algorithm>

#include "invariants/clients/reads_are_confirmed.h"
#include "invariants/replication/responses_match_requests.h"
#include "raft/base/inlining.h"

namespace invariants {
namespace {

using raft::MessageType;

constexpr uint64_t kSmallWindow = 4;

bool Leads(const NodeView& view) { return view.role == raft::Role::kLeader; }

// True if it led before the step, and does after it, in the same term.
bool LedOn(const Step& step) {
  return Leads(step.before) && Leads(step.after) &&
         step.before.term == step.after.term;
}

bool Sends(const Step& step, MessageType type) {
  return std::ranges::any_of(step.sent, [&](const raft::Message& message) {
    return message.type == type;
  });
}

// Of everybody in the membership, in whatever part.
uint64_t MaskOf(const raft::ConfState& members) {
  uint64_t mask = 0;
  for (const raft::IdList* ids :
       {&members.voters, &members.learners, &members.voters_outgoing,
        &members.learners_next}) {
    for (const raft::NodeId id : *ids) mask |= uint64_t{1} << (id & 63);
  }
  return mask;
}

// True if the node's timer starts anew.
bool RestartsTimer(const Step& step) {
  const NodeView& before = step.before;
  const NodeView& after = step.after;
  if (!before.up || before.term != after.term) return true;
  if (LedOn(step)) {
    return after.transferee != raft::kNone &&
           after.transferee != before.transferee;
  }
  if (HearsLeader(step)) return true;
  // Who is told to ask for pre-votes has its timer go on.
  if (after.role == raft::Role::kPreCandidate) {
    return step.ticks != 0 && (before.role != raft::Role::kPreCandidate ||
                               Sends(step, MessageType::kPreVote));
  }
  return before.role != after.role || before.vote != after.vote;
}

void RememberTime(const Step& step, NodeMemory& memory) {
  if (RestartsTimer(step)) {
    // Of the step's ticks some may come after the check that ended a term.
    const uint64_t over = memory.timer + step.ticks;
    const bool is_over = Leads(step.before) && step.ticks != 0;
    memory.timer = is_over ? over - std::min(over, step.election_tick) : 0;
  } else {
    memory.timer += step.ticks;
  }
  if (!Leads(step.after)) {
    memory.timer = std::min(memory.timer, step.election_tick);
  } else if (memory.timer >= step.election_tick) {
    memory.timer -= step.election_tick;
    if (step.checks_quorum) memory.heard = 0;
  }
}

void RememberPromise(const Step& step, const Ghost& ghost,
                     NodeMemory& memory) {
  if (!step.by_lease) return;
  memory.promise -= std::min(memory.promise, step.ticks);
  // What was promised before a crash nobody remembers: the utmost is.
  const bool starts = !step.before.up && step.after.term != 0;
  const bool promises = HearsLeader(step) &&
                        step.delivered->type == MessageType::kHeartbeat;
  if (starts || promises) {
    memory.promise = std::max(memory.promise, step.election_tick);
  }
  if (IsTold(step, ghost)) memory.promise = 0;
}

void RememberTimeGiven(const Step& step, const Ghost& ghost,
                       NodeMemory& memory) {
  memory.yields -= std::min(memory.yields, step.ticks);
  if (OwesTime(step, ghost)) memory.yields = step.election_tick;
}

void RememberLeader(const Step& step, const Ghost& ghost, NodeMemory& memory) {
  const bool kept = memory.hears_leader &&
                    step.before.term == step.after.term &&
                    !step.Has(Event::kLeaderForgotten);
  memory.hears_leader = step.after.role == raft::Role::kFollower &&
                        (kept || HearsLeader(step));
  if (IsTold(step, ghost)) memory.told = step.delivered->term;
  memory.owes = OwedAfter(step, memory.owes);
}

// True if no window opens, closes, fills or empties in the step.
bool LeavesWindows(const Step& step, const NodeMemory& memory) {
  const bool answered =
      step.delivered && step.delivered->type == MessageType::kAppResp;
  if (answered || step.idle_before) return false;
  auto window = memory.windows.begin();
  for (const PeerView& peer : step.peers) {
    if (window == memory.windows.end()) break;
    if (peer.replicates && peer.id == window->peer) ++window;
  }
  return window == memory.windows.end() && !Sends(step, MessageType::kApp);
}

// The windows of those that are sent entries before they answer, from a moment
// on at which nothing that was meant for them before waits to be sent.
void RememberWindows(const Step& step, NodeMemory& memory) {
  if (LeavesWindows(step, memory)) return;
  std::vector<NodeMemory::Window>& windows = memory.windows;
  auto place = windows.begin();  // Both they and the peers are in order of ids.
  for (const PeerView& peer : step.peers) {
    if (!peer.replicates || peer.id == step.node) continue;
    while (place != windows.end() && place->peer < peer.id) {
      place = windows.erase(place);
    }
    if (place == windows.end() || place->peer != peer.id) {
      const bool opens =
          step.delivered && step.idle_before && step.delivered->from == peer.id;
      if (!opens) continue;
      place = windows.insert(place, {.peer = peer.id});
    }
    NodeMemory::Window& window = *place++;
    if (const auto index = AcknowledgedIn(step, peer.id)) {
      Acknowledge(*index, window);
    }
    for (const raft::Message& message : step.sent) {
      if (message.type != MessageType::kApp || message.to != peer.id ||
          message.entries.empty()) {
        continue;
      }
      Send(message.entries.back().index,
           PayloadBytes({message.entries.data(), message.entries.size()}),
           window);
    }
  }
  windows.erase(place, windows.end());
}

void RememberUnapplied(const Step& step, NodeMemory& memory) {
  if (step.limits.max_uncommitted_size == raft::kUnlimited) return;
  memory.unapplied = LedOn(step) ? memory.unapplied + PayloadBytes(step.appended)
                                 : 0;
  const uint64_t done = PayloadBytes(step.applied) + step.skipped_bytes;
  memory.unapplied -= std::min(memory.unapplied, done);
}

void RememberRequest(const Step& step, NodeMemory& memory) {
  if (step.idle) {
    memory.expected.clear();
  } else if (const std::optional<ExpectedResponse> owed = ResponseOwed(step)) {
    memory.expected.push_back(*owed);
  }
}

}  // namespace

bool HearsLeader(const Step& step) {
  if (!step.delivered || step.delivered->term != step.after.term ||
      step.after.role != raft::Role::kFollower) {
    return false;
  }
  const MessageType type = step.delivered->type;
  return type == MessageType::kApp || type == MessageType::kHeartbeat ||
         type == MessageType::kSnap;
}

uint8_t OwedAfter(const Step& step, uint8_t owed) {
  if (step.before.term != step.after.term) owed = NodeMemory::kNothing;
  if (HearsLeader(step)) {
    owed |= step.delivered->type == MessageType::kHeartbeat
                ? NodeMemory::kHeartbeat
                : NodeMemory::kAppend;
  }
  for (const raft::Message& message : step.sent) {
    if (message.type == MessageType::kAppResp) owed &= ~NodeMemory::kAppend;
    if (message.type == MessageType::kHeartbeatResp) {
      owed &= ~NodeMemory::kHeartbeat;
    }
  }
  return owed;
}

bool IsTold(const Step& step, const Ghost& ghost) {
  return step.delivered && step.delivered->type == MessageType::kTimeoutNow &&
         step.delivered->term >= step.before.term &&
         ghost.LeaderOf(step.delivered->term) == step.delivered->from;
}

bool Campaigns(const Step& step) {
  const NodeView& before = step.before;
  const NodeView& after = step.after;
  if (after.role == raft::Role::kFollower) return false;
  if (before.role == raft::Role::kFollower ||
      after.role == raft::Role::kPreCandidate) {
    return before.role != after.role;
  }
  return before.term != after.term;  // A candidate, or a leader.
}

bool OwesTime(const Step& step, const Ghost& ghost) {
  // A pre-vote may have been given its time, too.
  return AsksForTime(step) && step.delivered->type == MessageType::kVote &&
         !Leads(step.before) && !step.memory->hears_leader &&
         step.memory->promise == 0 &&
         // A restarted node may ignore requests for longer than it promised.
         step.delivered->term <= step.after.term &&
         !ghost.GaveTimeIn(step.node, step.after.term);
}

raft::Index AcceptedBy(const Step& step) {
  const bool accepts = step.delivered &&
                       step.delivered->type == MessageType::kSnap &&
                       step.before.commit < step.delivered->last &&
                       step.after.first_index == step.delivered->last + 1;
  return accepts ? step.delivered->last : step.memory->accepted;
}

uint64_t HeardBy(const Step& step) {
  uint64_t heard = LedOn(step) ? step.memory->heard : 0;
  const bool answers = step.delivered && LedOn(step) &&
                       step.delivered->term == step.after.term &&
                       (step.delivered->type == MessageType::kAppResp ||
                        step.delivered->type == MessageType::kHeartbeatResp);
  if (answers) heard |= uint64_t{1} << (step.delivered->from & 63);
  if (step.membership != nullptr && step.membership_before != nullptr) {
    heard |= MaskOf(*step.membership) & ~MaskOf(*step.membership_before);
  }
  uint64_t peers = 0;
  for (const PeerView& peer : step.peers) peers |= uint64_t{1} << (peer.id & 63);
  return heard & peers;
}

std::optional<raft::Index> AcknowledgedIn(const Step& step,
                                          raft::NodeId peer) {
  if (!step.delivered || step.delivered->type != MessageType::kAppResp ||
      step.delivered->from != peer || step.delivered->reject ||
      step.delivered->term != step.after.term) {
    return std::nullopt;
  }
  return step.delivered->index;
}

uint64_t PayloadBytes(std::span<const raft::Entry> entries) {
  uint64_t bytes = 0;
  for (const raft::Entry& entry : entries) bytes += entry.data.size();
  return bytes;
}

bool KeepsWindows(const Limits& limits) {
  return limits.max_inflight <= kSmallWindow ||
         limits.max_inflight_bytes != raft::kUnlimited;
}

RAFT_INLINE void Remember(const Step& step, const Ghost& ghost,
                          NodeMemory& memory) {
  if (!step.after.up) {
    memory = {};
    return;
  }
  if (Leads(step.after)) {
    memory.heard = HeardBy(step);
    if (KeepsWindows(step.limits)) RememberWindows(step, memory);
    RememberUnapplied(step, memory);
    if (step.ticks != 0 && step.extended && LedOn(step)) {
      memory.heartbeat_elapsed += step.ticks;
      memory.heartbeat_elapsed %= step.heartbeat_tick;
    }
  } else if (Leads(step.before)) {
    memory.heartbeat_elapsed = 0;
    memory.heard = memory.unapplied = 0;
    memory.windows.clear();
  }
  const raft::Index accepted = AcceptedBy(step);
  memory.accepted = accepted > step.after.applied ? accepted : 0;
  RememberTimeGiven(step, ghost, memory);
  RememberTime(step, memory);
  RememberPromise(step, ghost, memory);
  RememberLeader(step, ghost, memory);
  if (!step.extended) return;
  if (!step.atomic) RememberRequest(step, memory);
  if (step.reads != nullptr) TrackReads(step, memory.reads);
}

}  // namespace invariants
