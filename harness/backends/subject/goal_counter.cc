#include "harness/backends/subject/goal_counter.h"

#include <algorithm>
#include <span>
#include <utility>

#include "harness/action/host.h"
#include "harness/backends/subject/guest.h"
#include "harness/backends/subject/subject.h"
#include "invariants/ghost.h"
#include "invariants/milestones.h"
#include "raft/tracker/tracker.h"

namespace harness::subject {
namespace {

using invariants::Milestone;
using raft::MessageType;

uint64_t NodeBit(raft::NodeId id) { return uint64_t{1} << id; }

bool KeepsLeading(const invariants::Step& step) {
  return step.after.role == raft::Role::kLeader &&
         !invariants::BecameLeader(step);
}

// Many implementations add the initial members one by one when they start.
bool AddsInitialMembers(const Setup& setup, const raft::ConfState& before,
                        const raft::ConfState& after) {
  return after.voters.size() > before.voters.size() &&
         after.voters.back() <= setup.nodes;
}

// A child process reports no learners, but its leaders replicate to them.
void AddLearners(std::span<const invariants::PeerView> peers,
                 raft::ConfState& members) {
  for (const invariants::PeerView& peer : peers) {
    if (!raft::Contains(members.voters, peer.id)) {
      members.learners.push_back(peer.id);
    }
  }
}

// Counts the goals that have the same condition in the core's backend.
void CountCommonGoals(World& world, const Rules& rules, invariants::Step step,
                      const raft::ConfState& before) {
  step.membership_before = &before;
  step.membership = &world.member(step.node).membership();
  step.restarted = false;  // The first start is no restart.
  // The options and timers of a subject are unknown. A voter that steps down in
  // its term without a message has checked its quorum.
  step.checks_quorum = raft::Contains(before.voters, step.node);
  step.ticks = step.delivered ? 0 : 1;
  // Without the vote in the status, the reason for a refusal is unknown.
  if (!rules.Can(Capability::kLog)) step.after.vote = step.node;
  step.before.up = true;  // A node may be elected as it starts.
  invariants::Note(step, world.ghost, world.record.milestones);
}

}  // namespace

GoalCounter::Life& GoalCounter::LifeOf(raft::NodeId id) {
  if (id >= lives_.size()) lives_.resize(id + 1);
  return lives_[id];
}

GoalCounter::Command& GoalCounter::CommandOfClient(uint64_t command) {
  const uint64_t client = command % CommandNumber(0, 1);
  if (client >= commands_.size()) commands_.resize(client + 1);
  return commands_[client];
}

void GoalCounter::Requested(World& world, const Request& request,
                            const Action& action) {
  Life& life = LifeOf(request.node);
  const Member& node = world.member(request.node);
  if (request.kind == Request::Kind::kStart) {
    life = {.is_restart = action.verb == Verb::kRestart};
  } else if (request.kind == Request::Kind::kDeliver) {
    life.has_received = true;
    life.stale_senders &= ~NodeBit(request.peer);
    if (action.term != 0 && action.term < node.View().term &&
        !raft::IsResponseMessage(action.type)) {
      life.stale_senders |= NodeBit(request.peer);
    }
    if (action.type == MessageType::kTimeoutNow) {
      life.timeout_now_in = action.term;
    }
  } else if (request.kind == Request::Kind::kCall ||
             request.kind == Request::Kind::kRead) {
    Command& command = CommandOfClient(request.command);
    if (command.number != request.command) command = {request.command};
    command.called |= NodeBit(request.node);
    command.called_leader |= node.leads();
  }
}

void GoalCounter::Emitted(World& world, raft::NodeId id, const Event& event,
                          const invariants::CommandLedger& ledger) {
  invariants::Milestones& goals = world.record.milestones;
  if (event.kind == Event::Kind::kSend) {
    Sent(world, id, event);
  } else if (event.kind == Event::Kind::kRestore) {
    Restored(world, id, event);
  } else if (event.kind == Event::Kind::kRefuse) {
    goals.Add(ledger.FindCall(event.call)->is_read
                  ? Milestone::kReadRefused
                  : Milestone::kProposalDropped);
  } else if (event.kind == Event::Kind::kAnswer) {
    const invariants::CommandLedger::Call& call = *ledger.FindCall(event.call);
    const Command& command = CommandOfClient(call.command);
    if (call.is_read && command.number == call.command &&
        !command.called_leader &&
        world.member(id).View().role == raft::Role::kFollower) {
      goals.Add(Milestone::kReadForwarded);
    }
  }
}

void GoalCounter::Sent(World& world, raft::NodeId id, const Event& event) {
  invariants::Milestones& goals = world.record.milestones;
  if (!raft::IsResponseMessage(event.type)) return;
  Life& life = LifeOf(id);
  if ((life.stale_senders & NodeBit(event.to)) != 0) {
    life.stale_senders &= ~NodeBit(event.to);
    goals.Add(Milestone::kStragglerTold);
  } else if (event.type == MessageType::kAppResp && event.term != 0) {
    if (!event.reject && life.rejected_in == event.term) {
      goals.Add(Milestone::kFollowerFound);
    }
    life.rejected_in = event.reject ? event.term : 0;
  }
}

// Before a node has received a message, a snapshot can only be its own.
void GoalCounter::Restored(World& world, raft::NodeId id, const Event& event) {
  invariants::Milestones& goals = world.record.milestones;
  Life& life = LifeOf(id);
  if (!life.has_received) {
    if (life.is_restart && !event.commands.empty()) {
      goals.Add(Milestone::kRestartedFromSnapshot);
    }
    return;
  }
  life.has_installed = true;
  goals.Add(Milestone::kSnapshotInstalled);
  const Guest& guest = GuestOf(world, id);
  if (id > world.setup().members() && guest.last_index() == 0 &&
      guest.commands().empty()) {
    goals.Add(Milestone::kNodeJoined);
  }
}

void GoalCounter::Stepped(World& world, const Rules& rules,
                          const invariants::Step& step,
                          const raft::ConfState& before, const Status* status) {
  CountCommonGoals(world, rules, step, before);
  if (status == nullptr) return;
  // A guest has the initial members until its first status with voters.
  const bool had_voters = (reported_voters_ & NodeBit(step.node)) != 0;
  if (!status->voters.empty()) reported_voters_ |= NodeBit(step.node);
  if (step.restarted) return;
  invariants::Milestones& goals = world.record.milestones;
  Life& life = LifeOf(step.node);
  if (invariants::BecameLeader(step) && life.timeout_now_in != 0 &&
      life.timeout_now_in + 1 == step.after.term) {
    goals.Add(Milestone::kTransferDone);
  }
  if (!step.appended.empty() && std::exchange(life.has_installed, false) &&
      step.after.role == raft::Role::kFollower) {
    goals.Add(Milestone::kFollowerCaughtUp);
  }
  if (!step.appended.empty() && KeepsLeading(step)) {
    CountForwarded(world, step, *status);
  }
  if (had_voters && before != world.member(step.node).membership()) {
    CountMembership(world, rules, step, before);
  }
}

void GoalCounter::CountForwarded(World& world, const invariants::Step& step,
                                 const Status& status) {
  // After a snapshot, entries that the status omits may count as appended.
  const auto appended =
      std::span(status.log)
          .last(std::min(step.appended.size(), status.log.size()));
  for (const LogEntry& entry : appended) {
    if (entry.command <= 0) continue;
    const auto number = static_cast<uint64_t>(entry.command);
    const Command& command = CommandOfClient(number);
    if (command.number == number &&
        (command.called & NodeBit(step.node)) == 0) {
      world.record.milestones.Add(Milestone::kProposalForwarded);
    }
  }
}

void GoalCounter::CountMembership(World& world, const Rules& rules,
                                  const invariants::Step& step,
                                  raft::ConfState before) {
  invariants::Milestones& goals = world.record.milestones;
  raft::ConfState after = world.member(step.node).membership();
  if (!rules.Can(Capability::kChange) || after.voters.empty() ||
      AddsInitialMembers(world.setup(), before, after)) {
    return;
  }
  goals.Add(Milestone::kMembershipApplied);
  if (rules.Can(Capability::kLearners) && KeepsLeading(step)) {
    AddLearners(step.peers_before, before);
    AddLearners(step.peers, after);
  }
  invariants::NoteMembers(before, after, goals);
}

}  // namespace harness::subject
