// A node votes for at most one candidate in a term, also across crashes, for
// which its disk keeps the vote (Raft paper §5.2).
#include <fmt/format.h>

#include "invariants/checks.h"

namespace invariants {
namespace {

// What a disk forgets now could be given to another candidate later.
std::optional<Violation> KeepsItsVote(const Step& step) {
  const raft::HardState& before = step.hard_state_before;
  const raft::HardState& after = step.hard_state;
  if (after.term != before.term || before.vote == raft::kNone ||
      after.vote == before.vote) {
    return std::nullopt;
  }
  return Violation{"one_vote_per_term",
                   fmt::format("node {} had stored a vote for node {} in term "
                               "{}, and changed it to {} (0: no vote)",
                               step.node, before.vote, before.term, after.vote),
                   "stored_vote_changed"};
}

}  // namespace

std::optional<Violation> OneVotePerTerm(const Step& step, const Ghost& ghost) {
  if (auto violation = KeepsItsVote(step)) return violation;
  if (step.sent.empty() && !BecameLeader(step)) return std::nullopt;
  std::optional<Violation> violation;
  ForEachVote(step, [&](raft::Term term, raft::NodeId candidate) {
    const auto vote = ghost.VoteOf(step.node, term);
    if (!vote || *vote == candidate) return;
    violation = {
        "one_vote_per_term",
        fmt::format("node {} voted for both node {} and node {} in term {}",
                    step.node, *vote, candidate, term),
        "two_votes"};
  });
  return violation;
}

}  // namespace invariants
