#include "harness/action/liveness/demands.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/action/host.h"

namespace harness {

using invariants::Reason;

namespace {

constexpr uint64_t kTimeouts = 40;
constexpr uint64_t kTransfers = 5;  // Tries, an election timeout each.
// Three timeouts and a heartbeat.
constexpr uint64_t kTimeoutsToBeHeard = 4;

uint64_t LongestTimeout(const Setup& setup) { return 2 * setup.election_tick; }

Reason NoLeader() { return {"no_leader", "there is no leader"}; }

// The index up to which a node has done all that its backend reports.
raft::Index Reached(const Rounds& rounds, raft::NodeId id) {
  const invariants::NodeView view = rounds.world().member(id).View();
  return rounds.world().can(Capability::kAppliedIndex) ? view.applied
                                                       : view.commit;
}

// The index that a node has applied, or else the number of its commands.
uint64_t Applied(const Rounds& rounds, raft::NodeId id) {
  const World& world = rounds.world();
  return rounds.world().can(Capability::kAppliedIndex)
             ? world.member(id).applied()
             : world.member(id).commands().size();
}

// The first of the leader's initial voters that has applied less, or kNone.
raft::NodeId VoterBelow(const Rounds& rounds, uint64_t applied) {
  const World& world = rounds.world();
  for (const raft::NodeId id :
       world.member(rounds.Leader()).membership().voters) {
    if (id <= world.setup().nodes && IsHealthy(rounds, id) &&
        Applied(rounds, id) < applied) {
      return id;
    }
  }
  return raft::kNone;
}

// What every member is to apply, in the unit of Applied.
uint64_t ToApply(const Rounds& rounds) {
  return rounds.world().can(Capability::kAppliedIndex)
             ? Applied(rounds, rounds.Leader())
             : HostOf(rounds.world()).commands().size();
}

Reason MissingOnLeader(const Rounds& rounds, raft::NodeId leader) {
  const invariants::NodeView view = rounds.world().member(leader).View();
  if (Reached(rounds, leader) >= view.last_index) return {};
  return {"leader_behind",
          rounds.world().can(Capability::kAppliedIndex)
              ? fmt::format("leader {} has not applied its whole log (last "
                            "index {}, commit index {}, applied index {})",
                            leader, view.last_index, view.commit, view.applied)
              : fmt::format("leader {} has last index {}, but commit index {}",
                            leader, view.last_index, view.commit)};
}

Reason MissingAnswer(const World& world) {
  for (uint64_t client = 1; client <= world.clients.count(); ++client) {
    const Call* call = world.clients.OpenCall(client);
    if (call == nullptr) continue;
    return {call->is_read ? "read_unanswered" : "write_unanswered",
            fmt::format("client {} has no response to its {}", client,
                        call->is_read ? "read" : "write")};
  }
  return {};
}

// Hands the leadership over to one voter.
class Transfer {
 public:
  explicit Transfer(Rounds& rounds) : world_(rounds.world()), rounds_(rounds) {}

  Reason Run() {
    const raft::NodeId leader = rounds_.Leader();
    heir_ = leader == raft::kNone ? raft::kNone : HeirOf(leader);
    if (heir_ == raft::kNone) return {};
    const uint64_t last = rounds_.passed() + HandOverBound(world_.setup());
    while (!Done() && quiet_tries_ <= kTransfers && rounds_.passed() < last) {
      rounds_.Pass([this] { return Done(); });
    }
    if (rounds_.over() || rounds_.Leader() == heir_) return {};
    return {"transfer_stuck",
            fmt::format("leader {} has not transferred leadership to node {}",
                        leader, heir_)};
  }

 private:
  // The last voter in the core that has all entries.
  raft::NodeId HeirOf(raft::NodeId leader) const {
    raft::NodeId heir = raft::kNone;
    for (const raft::NodeId id : world_.member(leader).membership().voters) {
      if (id == leader || !IsHealthy(rounds_, id)) continue;
      if (Reached(rounds_, id) == world_.member(leader).View().last_index)
        heir = id;
    }
    return heir;
  }

  // True if the heir leads or the phase is over. Asks if it is time to.
  bool Done() {
    if (rounds_.over()) return true;
    const raft::NodeId leader = rounds_.Leader();
    if (leader == heir_ || leader == raft::kNone) return leader == heir_;
    const raft::Term term = world_.member(leader).View().term;
    const bool again =
        rounds_.passed() >= asked_at_ + world_.setup().election_tick;
    if (term == asked_term_ && !again) return false;
    asked_term_ = term;
    asked_at_ = rounds_.passed();
    quiet_tries_ += AllAreIn(term, leader);
    MakeHeirLag(leader);
    rounds_.Do({.verb = Verb::kTransfer, .node = leader, .peer = heir_});
    rounds_.Drain();
    return rounds_.over() || rounds_.Leader() == heir_;
  }

  // A short link would drop every MsgTimeoutNow, which follows the appends.
  void MakeHeirLag(raft::NodeId leader) {
    constexpr uint64_t kBurst = 8;  // Messages.
    const Setup& setup = world_.setup();
    if (setup.extended_checks == 0 || setup.link_capacity < kBurst ||
        !rounds_.world().can(Capability::kOverlappingCalls)) {
      return;
    }
    const bool is_open = world_.clients.OpenCall(1) != nullptr;
    rounds_.Do({.verb = is_open ? Verb::kRetry : Verb::kPropose,
                .node = leader,
                .client = 1});
  }

  bool AllAreIn(raft::Term term, raft::NodeId leader) const {
    const raft::IdList& voters = world_.member(leader).membership().voters;
    return std::all_of(voters.begin(), voters.end(), [&](raft::NodeId id) {
      return !IsHealthy(rounds_, id) || world_.member(id).View().term == term;
    });
  }

  const World& world_;
  Rounds& rounds_;
  raft::NodeId heir_ = raft::kNone;
  raft::Term asked_term_ = 0;  // Of the last leader that was asked.
  uint64_t asked_at_ = 0;      // Rounds.
  uint64_t quiet_tries_ = 0;
};

}  // namespace

bool IsHealthy(const Rounds& rounds, raft::NodeId id) {
  return rounds.world().Knows(id) && rounds.outside().IsCore(id) &&
         rounds.world().member(id).up();
}

std::vector<raft::NodeId> MembersOf(const raft::ConfState& members) {
  std::vector<raft::NodeId> all;
  for (const raft::IdList* ids :
       {&members.voters, &members.voters_outgoing, &members.learners}) {
    all.insert(all.end(), ids->begin(), ids->end());
  }
  return all;
}

raft::NodeId LaggingVoter(const Rounds& rounds) {
  return VoterBelow(rounds, Applied(rounds, rounds.Leader()));
}

bool LagsOnlyBehindASnapshot(const Rounds& rounds) {
  const World& world = rounds.world();
  const raft::NodeId leader = rounds.Leader();
  return leader != raft::kNone && !world.can(Capability::kAppliedIndex) &&
         VoterBelow(rounds, world.member(leader).known_committed()) ==
             raft::kNone;
}

Reason MissingCatchUp(const Rounds& rounds) {
  const raft::NodeId leader = rounds.Leader();
  if (leader == raft::kNone) return NoLeader();
  const raft::NodeId id = LaggingVoter(rounds);
  if (id == raft::kNone) return {};
  return {"no_catch_up",
          fmt::format("node {} does not catch up with leader {} while there "
                      "are no new writes or compactions",
                      id, leader)};
}

Reason Missing(const Rounds& rounds) {
  const World& world = rounds.world();
  const raft::NodeId leader = rounds.Leader();
  if (leader == raft::kNone) return NoLeader();
  if (Reason missing = MissingAnswer(world); !missing.key.empty()) {
    return missing;
  }
  if (!rounds.wrote()) return {"no_new_write", "no new write was proposed"};
  if (Reason missing = MissingOnLeader(rounds, leader); !missing.key.empty()) {
    return missing;
  }
  const raft::ConfState& members = world.member(leader).membership();
  if (members.auto_leave) {
    return {"joint_not_left", "the cluster has not left its joint membership"};
  }
  const raft::NodeId id = MemberBehind(rounds);
  if (id == raft::kNone) return {};
  return {"member_behind",
          rounds.world().can(Capability::kAppliedIndex)
              ? fmt::format("node {} has applied index {}, while leader {} has "
                            "applied index {}",
                            id, Applied(rounds, id), leader, ToApply(rounds))
              : fmt::format("node {} has applied {} of {} commands", id,
                            Applied(rounds, id), ToApply(rounds))};
}

raft::NodeId MemberBehind(const Rounds& rounds) {
  const raft::ConfState& members =
      rounds.world().member(rounds.Leader()).membership();
  const uint64_t all = ToApply(rounds);
  for (const raft::NodeId id : MembersOf(members)) {
    if (IsHealthy(rounds, id) && Applied(rounds, id) != all) return id;
  }
  return raft::kNone;
}

raft::Index HighestCommit(const World& world, const Outside& outside) {
  raft::Index highest = 0;
  ForEachUp(world, [&](raft::NodeId id) {
    if (!outside.IsCore(id)) return;
    highest = std::max(highest, world.member(id).View().commit);
  });
  return highest;
}

Reason MissingCommit(const World& world, const Outside& outside,
                     raft::Index before) {
  if (HighestCommit(world, outside) > before) return {};
  return {"no_commit",
          fmt::format("no entry after index {} is committed", before)};
}

Reason HandOver(Rounds& rounds) {
  return rounds.world().can(Capability::kTransfer) ? Transfer(rounds).Run()
                                                   : Reason();
}

uint64_t ElectionBound(const Setup& setup) {
  return kTimeouts * LongestTimeout(setup);
}

uint64_t HandOverBound(const Setup& setup) {
  return kTimeoutsToBeHeard * LongestTimeout(setup) + ElectionBound(setup);
}

}  // namespace harness
