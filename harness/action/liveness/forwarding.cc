#include <fmt/format.h>

#include <cstdint>
#include <vector>

#include "harness/action/liveness/demands.h"

namespace harness {
namespace {

constexpr uint64_t kForwardingClient = 1;
// A read index can follow a heartbeat and an append on its link.
constexpr uint64_t kForwardingCapacityMin = 3;

// Returns whether the call got a response. A removed node may still disrupt the
// cluster, so the bound is that of a leadership transfer.
bool IsServed(const World& world, Verb verb, raft::NodeId follower,
              Rounds& rounds) {
  const uint64_t last = rounds.passed() + HandOverBound(world.setup());
  rounds.Do({.verb = verb, .node = follower, .client = kForwardingClient});
  rounds.Drain();
  while (!rounds.over() && world.clients.OpenCall(kForwardingClient)) {
    if (rounds.passed() == last) return false;
    rounds.Pass();
  }
  return true;
}

}  // namespace

raft::NodeId ChooseFollower(const World& world, const Outside& outside,
                            raft::NodeId leader) {
  const raft::ConfState& members = world.member(leader).membership();
  std::vector<raft::NodeId> followers;
  for (const raft::IdList* ids : {&members.voters, &members.learners}) {
    for (const raft::NodeId id : *ids) {
      if (id == leader || !world.Knows(id) || !outside.IsCore(id)) continue;
      if (world.member(id).up()) followers.push_back(id);
    }
  }
  if (followers.empty()) return raft::kNone;
  return followers[world.member(leader).applied() % followers.size()];
}

invariants::Reason AskAFollower(const World& world, const Outside& outside,
                                Rounds& rounds) {
  const raft::NodeId follower = ChooseFollower(world, outside, rounds.Leader());
  if (follower == raft::kNone ||
      world.setup().link_capacity < kForwardingCapacityMin) {
    return {};
  }
  const bool forwards_writes =
      (world.setup().no_proposal_forwarding >> (follower - 1) & 1) == 0;
  invariants::Reason unmet;
  rounds.RetryAt(follower);
  if (forwards_writes && !IsServed(world, Verb::kPropose, follower, rounds)) {
    unmet = {"forwarded_write_unanswered",
             fmt::format("follower {} does not respond to a write", follower)};
  } else if (!IsServed(world, Verb::kRead, follower, rounds)) {
    unmet = {"forwarded_read_unanswered",
             fmt::format("follower {} does not respond to a read", follower)};
  }
  rounds.RetryAt(raft::kNone);
  return unmet;
}

}  // namespace harness
