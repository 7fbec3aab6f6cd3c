#include "harness/backends/subject/election_quorum.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <vector>

#include "harness/backends/subject/guest.h"
#include "invariants/ghost.h"

namespace harness::subject {
namespace {

// A response may have an earlier term than the vote that it grants, so a node
// counts as soon as it has reached the term.
bool MayHaveVoted(const World& world, raft::NodeId id, raft::NodeId leader,
                  raft::Term term) {
  if (id == leader) return true;
  if (const auto vote = world.ghost.VoteOf(id, term)) return *vote == leader;
  const Guest& guest = GuestOf(world, id);
  return !guest.up() || guest.held() != nullptr || guest.View().term >= term ||
         world.ghost.PromiseOf(id) >= term;
}

}  // namespace

std::optional<invariants::Violation> CheckElectionQuorum(
    const World& world, const invariants::Step& step,
    const raft::ConfState& before, uint64_t changed) {
  if (!invariants::BecameLeader(step) || step.restarted) return std::nullopt;
  const raft::Term term = step.after.term;
  const raft::IdList& now = GuestOf(world, step.node).membership().voters;
  bool has_labelled_vote = false;
  size_t possible = 0;
  std::vector<raft::NodeId> others;  // Voters in every membership.
  for (raft::NodeId id = 1; id <= world.setup().total(); ++id) {
    has_labelled_vote |= world.ghost.VoteOf(id, term) == step.node;
    const int memberships = int{id <= world.setup().nodes} +
                            int{raft::Contains(before.voters, id)} +
                            int{raft::Contains(now, id)};
    const bool is_changed = (changed & MaskOfNode(id)) != 0;
    if (MayHaveVoted(world, id, step.node, term)) {
      possible += memberships != 0 || is_changed ? 1 : 0;
    } else if (memberships == 3 && !is_changed) {
      others.push_back(id);
    }
  }
  // Without labels only the statuses show a vote, and they may lag.
  if (!has_labelled_vote || possible > others.size()) return std::nullopt;
  return invariants::Violation{
      "elections_have_a_quorum",
      fmt::format("node {} was elected in term {} with at most {} votes; the "
                  "voters ({}) did not vote for it",
                  step.node, term, possible, fmt::join(others, " ")),
      "minority"};
}

}  // namespace harness::subject
