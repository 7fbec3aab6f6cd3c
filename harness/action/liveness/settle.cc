#include "harness/action/liveness/settle.h"

#include <algorithm>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/action/host.h"
#include "harness/action/host_parts.h"
#include "harness/action/liveness/backlog.h"
#include "harness/action/liveness/core.h"
#include "harness/action/liveness/demands.h"

namespace harness {
namespace {

constexpr int kWritesToFill = 16;  // Until a leader notices its full disk.
constexpr std::string_view kStorm = "message_storm";
// After so many election timeouts, a guessed core must have a sure quorum.
constexpr uint64_t kGuessTimeouts = 10;

// The links as they are to be, and what stays on them.
class Links {
 public:
  Links(const World& world, const Outside& outside) {
    const uint64_t total = world.setup().total();
    for (raft::NodeId from = 1; from <= total; ++from) {
      for (raft::NodeId to = 1; to <= total; ++to) {
        if (from == to) continue;
        const bool was_cut = world.network.IsCut(from, to);
        if (Severs(outside, from, to, was_cut)) severed_.push_back({from, to});
      }
    }
  }

  // After all links are healed.
  void CutThem(const World& world, Rounds& rounds) const {
    for (const auto& [from, to] : severed_) {
      rounds.Do({.verb = Verb::kCut, .node = from, .peer = to});
      while (!rounds.over() && !world.network.On(from, to).empty()) {
        rounds.Do(
            Action::About(Verb::kDrop, world.network.NameOn(from, to, 0)));
      }
    }
  }

 private:
  struct Link {
    raft::NodeId from;
    raft::NodeId to;
  };
  std::vector<Link> severed_;
};

void StopAndStart(const World& world, const Outside& outside, Rounds& rounds) {
  for (raft::NodeId id = 1; id <= world.setup().total(); ++id) {
    if (BeginsWithACrash(world.member(id))) {
      rounds.Do({.verb = Verb::kCrash, .node = id});
    }
  }
  for (raft::NodeId id = 1; id <= world.setup().total(); ++id) {
    const Member& replica = world.member(id);
    const bool down = outside.faults[id - 1] == Fault::kDown;
    if (replica.up() && down) {
      rounds.Do({.verb = Verb::kCrash, .node = id, .option = kKeepAll});
    } else if (!replica.up() && !replica.broken() && !down) {
      rounds.Do({.verb = Verb::kRestart, .node = id});
    }
    if (outside.faults[id - 1] == Fault::kFullDisk) {
      rounds.Do({.verb = Verb::kFill, .node = id});
    }
  }
}

// Lets rounds pass until nothing is missing: at most `bound`, and half as many
// again as long as a member is catching up.
invariants::Reason Await(Rounds& rounds, uint64_t bound,
                         const std::function<invariants::Reason()>& missing) {
  const World& world = rounds.world();
  uint64_t last = rounds.passed() + bound;
  const uint64_t period = bound / 2;
  std::optional<BacklogWatch> backlog;
  const uint64_t guess_ends = kGuessTimeouts * world.setup().election_tick;
  invariants::Reason unmet;
  while (!rounds.over()) {
    unmet = missing();
    if (unmet.key.empty()) break;
    if (rounds.passed() == last) {
      if (!backlog || !backlog->EndPeriod()) break;
      last += period;
    } else if (rounds.passed() + period == last) {
      backlog.emplace(rounds);
    }
    if (rounds.passed() >= guess_ends &&
        ((rounds.outside().guessed &&
          !HasSureQuorum(world, rounds.outside())) ||
         NeedsARepairedMember(world, rounds.outside()))) {
      break;
    }
    rounds.Pass();
  }
  return unmet;
}

// A scenario's phase makes no calls that its author has not written.
bool DemandsEveryCall(const Rounds& rounds, const SettleOption& option) {
  return WorkloadOf(rounds.world()) != nullptr && !option.exact;
}

invariants::Reason DemandEveryCall(Rounds& rounds, uint64_t bound) {
  const auto missing = [&] { return MissingOrUnpublished(rounds); };
  invariants::Reason unmet = Await(rounds, bound, missing);
  if (unmet.key.empty() && !rounds.over()) unmet = MakeEveryCall(rounds);
  if (unmet.key.empty()) unmet = Await(rounds, bound, missing);
  return unmet.key.empty() && !rounds.over() &&
                 WorkloadOf(rounds.world())->RefusesOnFullDisks()
             ? FillAQuorum(rounds)
             : unmet;
}

// Returns the first demand that is not met.
invariants::Reason Demand(Rounds& rounds, const SettleOption& option,
                          uint64_t bound) {
  const World& world = rounds.world();
  const Outside& outside = rounds.outside();
  if (outside.frayed) {
    rounds.Drain();  // What was in flight may tell of older commits.
    const raft::Index before = HighestCommit(world, outside);
    return Await(rounds, bound,
                 [&] { return MissingCommit(world, outside, before); });
  }
  invariants::Reason unmet;
  const auto goes_on = [&] { return unmet.key.empty() && !rounds.over(); };
  if (option.settling == Settling::kQuiet) {
    rounds.set_quiet(true);
    rounds.Drain();  // What was in flight may depose the leader.
    unmet = Await(rounds, bound, [&] { return MissingCatchUp(rounds); });
    if (!rounds.over() && LagsOnlyBehindASnapshot(rounds)) unmet = {};
    rounds.set_quiet(false);
  }
  if (goes_on()) unmet = Await(rounds, bound, [&] { return Missing(rounds); });
  for (int i = 0; i < kWritesToFill && goes_on(); ++i) {
    if (outside.faults[rounds.Leader() - 1] != Fault::kFullDisk) break;
    rounds.ForgetWrite();
    unmet = Await(rounds, bound, [&] { return Missing(rounds); });
  }
  if (goes_on()) unmet = AwaitOpenReads(rounds);
  if (goes_on() && world.setup().extended_checks != 0) {
    unmet = AskAFollower(world, outside, rounds);
  }
  if (goes_on()) unmet = HandOver(rounds);
  return goes_on() && DemandsEveryCall(rounds, option)
             ? DemandEveryCall(rounds, bound)
             : unmet;
}

SettleResult RunPhase(World& world, const Outside& outside, const SettleOption& option,
                      Doer& doer, const SettleWatch& watch) {
  const Links links(world, outside);
  Rounds rounds(world, outside, doer, watch);
  const std::unique_ptr<StallWatch> stall = HostOf(world).WatchStall(rounds);
  rounds.set_stall_watch(stall.get());
  rounds.Do({.verb = Verb::kMend,
             .option = world.can(Capability::kOwnFaults) ? kHealOwnFaults : 0});
  links.CutThem(world, rounds);
  StopAndStart(world, outside, rounds);
  SettleResult result;
  invariants::Settled& settled = result.settled;
  settled.bound =
      world.liveness_rounds != 0
          ? world.liveness_rounds + world.setup().max_skew
          : SettleBound(world.setup(), outside.deaf || outside.frayed);
  invariants::Reason unmet = Demand(rounds, option, settled.bound);
  result.violation = rounds.violation();
  result.interrupted = rounds.interrupted();
  if (rounds.storm() != 0) {
    unmet = {kStorm, rounds.Storm()};
  } else if (rounds.over()) {
    unmet = {};
  }
  settled.missing = unmet.text;
  settled.key = stall != nullptr && !unmet.key.empty() ? stall->Key(unmet.key)
                                                       : std::string(unmet.key);
  settled.rounds = rounds.passed();
  return result;
}

}  // namespace

uint64_t SettleBound(const Setup& setup, bool somebody_is_deaf) {
  const uint64_t bound = ElectionBound(setup) + setup.max_skew;
  if (!somebody_is_deaf) return bound;
  return bound + 2 * setup.election_tick + setup.max_skew;
}

SettleResult Settle(World& world, const SettleOption& option, Doer& doer,
                    const SettleWatch& watch) {
  const Outside outside = ChooseOutside(world, option, doer);
  SettleResult result = RunPhase(world, outside, option, doer, watch);
  if (option.exact) return result;
  const auto stalls = [&result] {
    const std::string& key = result.settled.key;
    return !result.violation && !key.empty() && !key.starts_with(kStorm);
  };
  if (stalls() && !NeedsARepairedMember(world, {}) &&
      ((outside.guessed && !HasSureQuorum(world, outside)) ||
       NeedsARepairedMember(world, outside))) {
    result = RunPhase(world, {}, option, doer, watch);
  }
  if (stalls() && NeedsARepairedMember(world, {}))
    result.settled.key = result.settled.missing = "";
  return result;
}

}  // namespace harness
