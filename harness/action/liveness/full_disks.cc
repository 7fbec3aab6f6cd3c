// The demand on a threaded node's cluster whose quorum has no disk space.
#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <vector>

#include "harness/action/host_parts.h"
#include "harness/action/liveness/demands.h"

namespace harness {
namespace {

// A log measures its disk every 10 ticks, and heartbeats carry the result.
constexpr uint64_t kTicksToNotice = 25;

}  // namespace

// A member frees what it can, so another program keeps taking the free space.
invariants::Reason FillAQuorum(Rounds& rounds) {
  const World& world = rounds.world();
  const raft::NodeId leader = rounds.Leader();
  const raft::Term term = world.member(leader).View().term;
  std::vector<raft::NodeId> followers;
  for (const raft::NodeId id : world.member(leader).membership().voters) {
    const bool is_full = rounds.outside().faults[id - 1] == Fault::kFullDisk;
    if (id != leader && (is_full || IsHealthy(rounds, id)))
      followers.push_back(id);
  }
  if (followers.empty()) return {};
  const auto fill = [&] {
    for (const raft::NodeId id : followers)
      rounds.Do({.verb = Verb::kFill, .node = id});
  };
  const auto has_quorum = [&] {
    return rounds.Leader() == leader &&
           world.member(leader).View().term == term &&
           std::ranges::all_of(followers, [&](raft::NodeId id) {
             return world.member(id).up() && WorkloadOf(world)->LacksSpace(id);
           });
  };
  fill();
  rounds.Do({.verb = Verb::kCrash, .node = followers[0], .option = kKeepAll});
  rounds.Do({.verb = Verb::kRestart, .node = followers[0]});
  const uint64_t ticks = kTicksToNotice + world.setup().election_tick;
  for (uint64_t tick = 0; tick < ticks; ++tick) {
    fill();
    if (rounds.over() || !has_quorum()) return {};
    rounds.TickAll();
  }
  if (rounds.over() || !has_quorum()) return {};
  const raft::Index before = world.member(leader).View().last_index;
  rounds.Do({.verb = Verb::kPropose, .node = leader, .client = 1});
  rounds.Drain();
  if (rounds.over() || rounds.Leader() != leader ||
      world.member(leader).View().term != term ||
      world.member(leader).View().last_index == before) {
    return {};
  }
  return {"quorum_without_space",
          fmt::format("leader {} appends a write, although the disks of its "
                      "followers have been full for {} ticks",
                      leader, ticks)};
}

}  // namespace harness
