// Nobody campaigns with a committed membership change that it has not applied:
// it would count votes by a membership that others have left (etcd). Of two
// changes in a log the first is committed, be it known or not: else the second
// had not been proposed.
#include <fmt/format.h>

#include "invariants/checks.h"

namespace invariants {

std::optional<Violation> CampaignsByItsMembership(const Step& step,
                                                  const Ghost& /*ghost*/) {
  if (step.committed_changes > 0) {
    return Violation{
        "campaigns_by_its_membership",
        fmt::format("node {} started an election in term {} with commit index "
                    "{} and applied index {}; committed membership changes not "
                    "yet applied: {}",
                    step.node, step.after.term, step.before.commit,
                    step.before.applied, step.committed_changes),
        "committed_change"};
  }
  if (step.later_changes > 1) {
    return Violation{
        "campaigns_by_its_membership",
        fmt::format("node {} started an election in term {} with applied index "
                    "{} and {} later membership changes in its log, of which "
                    "all but the last must be committed",
                    step.node, step.after.term, step.before.applied,
                    step.later_changes),
        "several_changes"};
  }
  return std::nullopt;
}

}  // namespace invariants
