// What comes from an older term changes neither term nor vote, makes nobody
// campaign, and ends a campaign only if it says that more is committed (Raft
// paper §5.1).
#include <fmt/format.h>

#include <string>

#include "invariants/checks.h"
#include "invariants/reason.h"
#include "raft/describe/name.h"

namespace invariants {
namespace {

bool Campaigns(raft::Role role) {
  return role == raft::Role::kCandidate || role == raft::Role::kPreCandidate;
}

// What has changed, though nothing of it may; empty if nothing has.
Reason Changed(const Step& step) {
  const NodeView& before = step.before;
  const NodeView& after = step.after;
  if (before.term != after.term) {
    return {"term_changed", fmt::format("moved to term {}", after.term)};
  }
  if (before.vote != after.vote) {
    return {"vote_changed",
            fmt::format("changed its vote to {} (previously {}; 0: no vote)",
                        after.vote, before.vote)};
  }
  if (before.role == after.role) return {};
  if (Campaigns(after.role)) return {"campaign_started", "started an election"};
  if (after.role == raft::Role::kLeader) {
    return {"became_leader", "became leader"};
  }
  const bool learned =
      step.delivered->claimed.has_value() && after.commit > before.commit;
  if (Campaigns(before.role) && learned) return {};
  if (Campaigns(before.role)) {
    return {"campaign_ended", "abandoned its election"};
  }
  return {"stepped_down", "stepped down"};
}

}  // namespace

std::optional<Violation> OlderTermsChangeNothing(const Step& step,
                                                 const Ghost& /*ghost*/) {
  // What has no term is older than none.
  if (!step.delivered || step.delivered->term == 0 || !step.before.up ||
      !step.after.up || step.delivered->term >= step.before.term) {
    return std::nullopt;
  }
  const Reason changed = Changed(step);
  if (changed.key.empty()) return std::nullopt;
  return Violation{
      "older_terms_change_nothing",
      fmt::format("node {} (term {}) received a stale {} of term {} from node "
                  "{} and {}",
                  step.node, step.before.term, raft::Name(step.delivered->type),
                  step.delivered->term, step.delivered->from, changed.text),
      fmt::format("{}.{}", changed.key, raft::Name(step.delivered->type))};
}

}  // namespace invariants
