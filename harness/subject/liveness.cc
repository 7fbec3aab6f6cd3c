#include "harness/subject/liveness.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/action/work.h"
#include "harness/subject/guest.h"
#include "invariants/reason.h"

namespace harness::subject {
namespace {

constexpr uint64_t kElectionTimeouts = 40;
// etcd's new members reject a snapshot from before they were added.
constexpr uint64_t kCompactEveryRounds = 50;

// A follower may catch up one entry at a time, and every message that is in
// flight may start such an exchange.
uint64_t ActionsInRoundMax(const World& world) {
  uint64_t longest = 0;
  for (raft::NodeId id = 1; id <= world.setup().total(); ++id) {
    const Guest& guest = GuestOf(world, id);
    longest = std::max({longest, guest.last_index() + 1 - guest.first_index(),
                        uint64_t{guest.list().size()}});
  }
  const uint64_t steps =
      world.setup().total() * longest + world.network.in_flight();
  return std::min<uint64_t>(3000 + 40 * steps, 100'000);
}

class LivenessPhase {
 public:
  LivenessPhase(FairScheduler& scheduler, const std::vector<uint64_t>& list)
      : scheduler_(scheduler), world_(scheduler.world()), list_(list) {}

  // Plays the operator and the clients after a round.
  void Serve() {
    const raft::NodeId leader = scheduler_.Leader();
    if (leader == raft::kNone) return;
    const uint64_t timeout = world_.setup().election_tick;
    const Member& member = world_.member(leader);
    // An operator stops a removed node once the others have had time to learn
    // of its removal.
    if (!member.configuration().voters.Contains(leader) &&
        ++removed_rounds_ > 4 * timeout) {
      scheduler_.Do({.verb = Verb::kCrash,
                     .node = leader,
                     .option = member.crash_options() - 1});
      if (!world_.member(leader).up()) return;
    }
    if (scheduler_.rounds() % kCompactEveryRounds == 0) {
      scheduler_.Do({.verb = Verb::kCompact, .node = leader});
    }
    if (scheduler_.rounds() >= retry_round_) {
      retry_round_ = scheduler_.rounds() + timeout;
      for (uint64_t client = 1; client <= world_.clients.count(); ++client) {
        if (world_.clients.OpenCall(client) == nullptr) continue;
        scheduler_.Do({.verb = Verb::kRetry, .node = leader, .client = client});
      }
    }
    scheduler_.Drain();
    if (wrote_ || scheduler_.WaitingClient() != 0) return;
    scheduler_.Do({.verb = Verb::kPropose, .node = leader, .client = 1});
    wrote_ = world_.member(leader).up();
    retry_round_ = scheduler_.rounds() + timeout;
    scheduler_.Drain();
  }

  invariants::Reason Unmet() const {
    const raft::NodeId leader = scheduler_.Leader();
    if (leader == raft::kNone) return {"no_leader", "there is no leader"};
    if (const uint64_t client = scheduler_.WaitingClient(); client != 0) {
      const bool reads = world_.clients.OpenCall(client)->is_read;
      return {reads ? "read_unanswered" : "write_unanswered",
              fmt::format("client {} has no response to its {}", client,
                          reads ? "read" : "write")};
    }
    if (!wrote_) return {"no_new_write", "no new write was proposed"};
    const invariants::NodeView view = world_.member(leader).View();
    if (view.commit < view.last_index) {
      return {"leader_behind",
              fmt::format("leader {} has last index {}, but commit index {}",
                          leader, view.last_index, view.commit)};
    }
    const raft::NodeId id = scheduler_.LaggingVoter(list_.size());
    if (id == raft::kNone) return {};
    return {"member_behind",
            fmt::format("node {} has applied {} of {} commands", id,
                        GuestOf(world_, id).list().size(), list_.size())};
  }

 private:
  FairScheduler& scheduler_;
  const World& world_;
  const std::vector<uint64_t>& list_;
  uint64_t removed_rounds_ = 0;  // In which a removed node led.
  uint64_t retry_round_ = 0;
  bool wrote_ = false;
};

}  // namespace

void FairScheduler::Do(const Action& action) {
  if (over_) return;
  ++actions_;
  over_ = !apply_(action);
}

void FairScheduler::Drain() {
  if (actions_max_ == 0) actions_max_ = ActionsInRoundMax(world_);
  while (!over_ && Pass()) {
    if (actions_ < actions_max_ || over_) continue;
    storm_ = actions_;
    over_ = true;
  }
}

// Performs one piece of each node's work, and delivers the messages that are
// then on each link. Returns false if there was nothing to do.
bool FairScheduler::Pass() {
  const uint64_t before = actions_;
  const uint64_t nodes = world_.setup().total();
  for (raft::NodeId to = 1; to <= nodes; ++to) {
    for (const Work& work : kWork) {
      if ((world_.member(to).*work.can)()) Do({.verb = work.verb, .node = to});
    }
    for (raft::NodeId from = 1; from <= nodes; ++from) {
      for (size_t left = world_.network.On(from, to).size();
           left > 0 && !world_.network.On(from, to).empty(); --left) {
        Do(Action::About(Verb::kDeliver, world_.network.NameOn(from, to, 0)));
      }
    }
  }
  return actions_ != before;
}

void FairScheduler::Round() {
  ++rounds_;
  actions_ = 0;
  actions_max_ = 0;
  for (raft::NodeId id = 1; id <= world_.setup().total(); ++id) {
    if (!world_.member(id).up()) continue;
    if (world_.MayTick(id, 1)) Do({.verb = Verb::kTick, .node = id});
    Drain();
  }
}

raft::NodeId FairScheduler::Leader() const {
  raft::NodeId leader = raft::kNone;
  for (raft::NodeId id = 1; id <= world_.setup().total(); ++id) {
    const Member& member = world_.member(id);
    if (member.leads() &&
        (leader == raft::kNone ||
         member.View().term > world_.member(leader).View().term)) {
      leader = id;
    }
  }
  return leader;
}

uint64_t FairScheduler::WaitingClient() const {
  for (uint64_t client = 1; client <= world_.clients.count(); ++client) {
    if (world_.clients.OpenCall(client) != nullptr) return client;
  }
  return 0;
}

raft::NodeId FairScheduler::LaggingVoter(size_t commands) const {
  for (const raft::NodeId id : world_.member(Leader()).membership().voters) {
    const Guest& voter = GuestOf(world_, id);
    if (voter.up() && voter.list().size() != commands) return id;
  }
  return raft::kNone;
}

invariants::Settled RunLivenessPhase(FairScheduler& scheduler,
                                     const std::vector<uint64_t>& list,
                                     uint64_t rounds_max) {
  const Setup& setup = scheduler.world().setup();
  for (raft::NodeId id = 1; id <= setup.total(); ++id) {
    if (scheduler.world().member(id).up()) continue;
    scheduler.Do({.verb = Verb::kRestart, .node = id});
  }
  if (rounds_max == 0) rounds_max = kElectionTimeouts * 2 * setup.election_tick;
  rounds_max += setup.max_skew;
  LivenessPhase phase(scheduler, list);
  invariants::Reason unmet;
  do {
    scheduler.Round();
    phase.Serve();
    unmet = phase.Unmet();
  } while (!unmet.key.empty() && !scheduler.over() &&
           scheduler.rounds() < rounds_max);
  if (scheduler.storm() != 0) {
    unmet = {"message_storm",
             fmt::format("the nodes were still busy after {} actions in one "
                         "round",
                         scheduler.storm())};
  }
  return {.rounds = scheduler.rounds(),
          .bound = rounds_max,
          .missing = unmet.text,
          .key = std::string(unmet.key)};
}

}  // namespace harness::subject
