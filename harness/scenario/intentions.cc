#include "harness/scenario/intentions.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "harness/action/check_properties.h"
#include "harness/action/liveness/lasting.h"
#include "harness/action/named/node_faults.h"

namespace harness::scenario {
namespace {

// A voter that has heard from a leader may ignore candidates for a timeout.
// That time passes while the other nodes reach nobody, so that none is elected.
void TimeOutAll(StepRunner& runner, raft::NodeId candidate, uint64_t ticks) {
  const World& world = runner.world();
  std::vector<Action> heals;
  for (raft::NodeId from = 1; world.Knows(from); ++from) {
    for (raft::NodeId to = 1; from != candidate && world.Knows(to); ++to) {
      if (from == to || world.network.IsCut(from, to)) continue;
      runner.Apply({.verb = Verb::kCut, .node = from, .peer = to});
      heals.push_back({.verb = Verb::kHeal, .node = from, .peer = to});
    }
  }
  runner.Tick(~MaskOfNode(candidate), ticks);
  for (const Action& heal : heals) runner.Apply(heal);
}

void CutOnly(StepRunner& runner,
             const std::vector<std::pair<raft::NodeId, raft::NodeId>>& links) {
  const World& world = runner.world();
  for (const auto& [from, to] : links) {
    if (runner.Known(from).id() == runner.Known(to).id())
      runner.Fail(fmt::format("node {} has no link to itself", from));
  }
  for (raft::NodeId from = 1; world.Knows(from); ++from) {
    for (raft::NodeId to = 1; world.Knows(to); ++to) {
      const bool cuts = std::ranges::count(links, std::pair(from, to)) != 0;
      if (cuts == world.network.IsCut(from, to)) continue;
      runner.Apply(
          {.verb = cuts ? Verb::kCut : Verb::kHeal, .node = from, .peer = to});
    }
  }
}

}  // namespace

void ElectLeader(StepRunner& runner, raft::NodeId node) {
  constexpr uint64_t kAttemptsMax = 40;
  constexpr uint64_t kAttemptsAlone = 5;
  if (runner.Up(node).leads())
    runner.Fail(fmt::format("node {} leads already", node));
  for (uint64_t attempt = 1; attempt <= kAttemptsMax; ++attempt) {
    // With a bound on the skew, its rivals would time out too.
    if (runner.world().can(Capability::kDirectCalls) &&
        runner.world().setup().max_skew != 0) {
      runner.Do({.verb = Verb::kCampaign, .node = node});
    } else {
      runner.Timeout(node);
    }
    if (runner.Up(node).leads()) return;
    if (attempt % kAttemptsAlone == 0)
      TimeOutAll(runner, node, 2 * runner.world().setup().election_tick);
  }
  runner.Fail(fmt::format(
      "waited {} election timeouts for node {} to lead; it needs a quorum of "
      "reachable voters whose logs are not ahead of its own",
      kAttemptsMax, node));
}

// A removed leader may shut down, so the other nodes count then. A subject
// reports no learners, and perhaps no voters.
void ChangeMember(StepRunner& runner, Change how, raft::NodeId node) {
  const World& world = runner.world();
  const raft::NodeId leader = runner.Leader();
  const raft::Index commit = world.member(leader).View().commit;
  const auto has_changed = [&](const MemberStatus& member) {
    const raft::ConfState& now = member.membership;
    return (member.id == leader || !world.member(leader).up()) &&
           member.commit > commit &&
           (now.voters.empty() ||
            raft::Contains(now.voters, node) == (how == Change::kAddVoter)) &&
           (!world.can(Capability::kLibrary) ||
            raft::Contains(now.learners, node) == (how == Change::kAddLearner));
  };
  runner.Do({.verb = Verb::kChange,
             .node = leader,
             .peer = runner.Known(node).id(),
             .option = std::to_underlying(how)});
  runner.Await(
      fmt::format("node {} to apply the change of node {}", leader, node),
      [&] { return std::ranges::any_of(StatusOf(world), has_changed); });
  // A new member needs a snapshot that lists it. raft::Node makes one itself.
  if (how != Change::kRemove && world.can(Capability::kDirectCalls) &&
      world.member(node).View().last_index == 0) {
    runner.Do({.verb = Verb::kCompact, .node = leader});
  }
}

void ChangeJoint(StepRunner& runner, Action change) {
  const bool enters = change.verb == Verb::kReconfigure;
  change.node = runner.Leader();
  const auto done = [&] {
    return runner.Up(change.node).configuration().voters.joint() == enters;
  };
  if (done())
    runner.Fail(enters ? "the membership is joint already"
                       : "the membership is not joint");
  runner.Do(change);
  runner.Await(fmt::format("node {} to {} the joint membership", change.node,
                           enters ? "enter" : "leave"),
               done);
}

void CompactLog(StepRunner& runner, raft::NodeId node) {
  const raft::Index first = runner.Up(node).View().first_index;
  if (!runner.world().can(Capability::kInputQueue))
    return runner.Do({.verb = Verb::kCompact, .node = node});
  runner.Do({.verb = Verb::kSnapshot, .node = node});
  runner.Await(fmt::format("node {} to compact its log", node),
               [&] { return runner.Up(node).View().first_index > first; });
}

void OnCaughtMessage(StepRunner& runner, Verb verb, HoldId hold) {
  Action action = runner.AwaitCaught(hold);
  if (action.verb != Verb::kDeliver)
    runner.Fail("the hold is for work, not for messages");
  action.verb = verb;
  runner.Do(action);
}

// The next start repairs a member that has lost the end of its log.
void DamageLog(StepRunner& runner, raft::NodeId node) {
  if (!runner.world().can(Capability::kInputQueue))
    runner.Fail("Damage needs raft::Node; set drive=node or a workload");
  runner.Do({.verb = Verb::kFail,
             .node = runner.Up(node).id(),
             .option = FailOption(NodeFault::kMissingFile, 0)});
}

void RestartNode(StepRunner& runner, raft::NodeId node, bool repairs) {
  using enum invariants::Milestone;
  const invariants::Milestones before = runner.world().record.milestones;
  const auto reached = [&](invariants::Milestone goal) {
    return runner.world().record.milestones.Count(goal) != before.Count(goal);
  };
  runner.Do({.verb = Verb::kRestart, .node = node});
  if (reached(kRepairRefused))
    runner.Fail(fmt::format("the repair of node {} is refused", node));
  if (repairs && !reached(kRepaired))
    runner.Fail(fmt::format("node {} has no damage to repair", node));
}

// A node in several lists gets the strongest of its faults.
void RunLivenessPhase(StepRunner& runner, const LastingFaults& faults) {
  SettleOption option = {.settling = Settling::kLasting, .exact = true};
  const auto add = [&](const std::vector<raft::NodeId>& ids, Fault fault) {
    for (const raft::NodeId id : ids)
      option.faults.at(runner.Known(id).id() - 1) = fault;
  };
  add(faults.hung_disk, Fault::kHungDisk);
  add(faults.isolated, Fault::kCutOff);
  add(faults.down, Fault::kDown);
  runner.holds().ReleaseAll();
  CutOnly(runner, faults.cut);
  Applier unused;
  const Faults real = ChooseOutside(runner.world(), option, unused).faults;
  for (size_t i = 0; i < real.size(); ++i) {
    if (real[i] == option.faults[i]) continue;
    fmt::print(stderr,
               "ExpectRecovery: node {} cannot be {} in this cluster; it is "
               "{} instead\n",
               i + 1, Describe(option.faults[i]), Describe(real[i]));
  }
  option.faults = real;
  runner.Apply({.verb = Verb::kSettle,
                .key = kExactSettling,
                .option = EncodeSettling(option)});
}

}  // namespace harness::scenario
