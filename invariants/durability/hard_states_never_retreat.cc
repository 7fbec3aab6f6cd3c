// HardStatesNeverRetreat: what a disk says of term and commit goes on from what
// it said. (Of votes OneVotePerTerm asks more.)
#include <fmt/format.h>

#include <string>
#include <utility>

#include "invariants/checks.h"

namespace invariants {
namespace {

Violation Fall(std::string key, std::string evidence) {
  return {"hard_states_never_retreat", std::move(evidence), std::move(key)};
}

}  // namespace

std::optional<Violation> HardStatesNeverRetreat(const Step& step,
                                                const Ghost& /*ghost*/) {
  const raft::HardState& before = step.hard_state_before;
  const raft::HardState& after = step.hard_state;
  if (after == before) return std::nullopt;
  if (after.term < before.term) {
    return Fall("term_decreased",
                fmt::format("node {} lowered its stored term from {} to {}",
                            step.node, before.term, after.term));
  }
  if (after.commit < before.commit) {
    return Fall(
        "commit_decreased",
        fmt::format("node {} lowered its stored commit index from {} to {}",
                    step.node, before.commit, after.commit));
  }
  if (after.commit > step.durable.last_index) {
    return Fall("commit_beyond_log",
                fmt::format("node {} stored commit index {}, but its stored "
                            "log ends at index {}",
                            step.node, after.commit, step.durable.last_index));
  }
  return std::nullopt;
}

}  // namespace invariants
