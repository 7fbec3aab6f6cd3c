#include <fmt/format.h>

#include <vector>

#include "harness/action/host_parts.h"
#include "harness/action/liveness/demands.h"

namespace harness {
namespace {

constexpr uint64_t kReadTimeouts = 5;

// The term of the healthy leader that `id` follows and has caught up with, or
// 0.
raft::Term StableTerm(const Rounds& rounds, raft::NodeId id) {
  const raft::NodeId leader = rounds.Leader();
  if (leader == raft::kNone || !rounds.outside().IsCore(leader)) return 0;
  const Member& leading = rounds.world().member(leader);
  const invariants::NodeView view = rounds.world().member(id).View();
  const raft::Configuration& members = leading.configuration();
  const bool is_stable =
      members.voters.Contains(leader) &&
      (members.voters.Contains(id) || raft::Contains(members.learners, id)) &&
      view.lead == leader && view.term == leading.View().term &&
      view.applied == leading.View().commit;
  return is_stable ? view.term : 0;
}

}  // namespace

invariants::Reason AwaitOpenReads(Rounds& rounds) {
  struct Stretch {
    raft::Term term = 0;
    uint64_t began = 0;  // The round.
    uint64_t drops = 0;  // By full links, so far.
  };
  const World& world = rounds.world();
  if (WorkloadOf(world) == nullptr) return {};
  std::vector<Stretch> stretches(world.setup().total());
  for (bool waits = true; waits && !rounds.over();) {
    waits = false;
    for (raft::NodeId id = 1; world.Knows(id); ++id) {
      const uint64_t timeout = WorkloadOf(world)->TimeoutIfReading(id);
      if (timeout == 0 || !rounds.outside().IsCore(id)) continue;
      const raft::Term term = StableTerm(rounds, id);
      Stretch& stretch = stretches[id - 1];
      // A short link may drop the same one of several requests every time.
      const uint64_t drops =
          world.record.milestones.Count(invariants::Milestone::kLinkFull);
      if (term != stretch.term || drops != stretch.drops)
        stretch = {term, rounds.passed(), drops};
      if (term == 0) continue;
      waits = true;
      const uint64_t bound = (kReadTimeouts * timeout) + world.setup().max_skew;
      if (rounds.passed() - stretch.began < bound) continue;
      return {"read_stuck",
              fmt::format("node {} has not answered a read that it accepted, "
                          "although it has been up to date with leader {} for "
                          "{} election timeouts",
                          id, rounds.Leader(), kReadTimeouts)};
    }
    if (waits) rounds.Pass();
  }
  return {};
}

}  // namespace harness
