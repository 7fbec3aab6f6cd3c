#include "harness/backends/subject/known_violations.h"

#include <algorithm>
#include <array>
#include <optional>

#include "harness/backends/subject/guest.h"

namespace harness::subject {
namespace {

// A node that forgets a term or a vote can cause these.
constexpr auto kOfElections = std::to_array<std::string_view>(
    {"election_safety", "elected_by_its_log", "leader_append_only",
     "logs_grow_in_a_term", "log_matching"});
constexpr auto kOfCommits = std::to_array<std::string_view>(
    {"leader_completeness", "committed_never_differs", "state_machine_safety",
     "only_calls_are_applied"});

template <typename Names>
bool Has(const Names& names, std::string_view name) {
  return std::ranges::find(names, name) != names.end();
}

bool Causes(std::string_view cause, std::string_view effect) {
  if (cause == "term_never_retreats") {
    return effect == "one_vote_per_term" || Has(kOfElections, effect);
  }
  if (cause == "one_vote_per_term") return Has(kOfElections, effect);
  return effect == "linearizability" &&
         (cause == "answers_are_true" || cause == "reads_are_fresh");
}

}  // namespace

void KnownViolations::Add(std::string_view invariant) {
  if (!Has(invariants_, invariant)) invariants_.emplace_back(invariant);
  diverged_ |= Has(kOfElections, invariant) || Has(kOfCommits, invariant);
}

bool KnownViolations::MayCause(std::string_view invariant) const {
  return diverged_ ||
         std::ranges::any_of(invariants_, [&](const std::string& cause) {
           return Causes(cause, invariant);
         });
}

bool CommitsAfterElection(const invariants::Step& step, const World& world) {
  const raft::Index index = step.after.commit;
  if (step.after.role != raft::Role::kLeader || index <= step.before.commit) {
    return false;
  }
  const std::optional<raft::Term> term = step.log->TermAt(index);
  if (!term) return false;
  const invariants::Ghost& ghost = world.ghost;
  return std::ranges::any_of(ghost.leaders, [&](const auto& leader) {
    if (leader.term <= step.after.term) return false;
    const Guest& later = GuestOf(world, leader.node);
    if (index >= later.first_index()) return later.TermAt(index) != term;
    // It has compacted its log, and only committed entries are compacted.
    const raft::Term committed =
        index < ghost.committed.size() ? ghost.committed[index].term : 0;
    return committed != 0 && committed != term;
  });
}

}  // namespace harness::subject
