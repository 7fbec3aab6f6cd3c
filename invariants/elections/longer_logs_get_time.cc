// Who is asked for its vote by a node with a longer log, whom it would not ask
// itself, does not campaign for an election timeout, once in a term; or the two
// may race for terms, and only one can be elected (found by a campaign).
// (Whether more often is too often is for progress to say.)
#include <fmt/format.h>

#include "invariants/checks.h"
#include "invariants/remember.h"

namespace invariants {

std::optional<Violation> LongerLogsGetTime(const Step& step,
                                           const Ghost& /*ghost*/) {
  if (!step.before.up || !step.after.up || step.ticks == 0 ||
      step.memory->yields <= step.ticks || !Campaigns(step)) {
    return std::nullopt;
  }
  return Violation{
      "longer_logs_get_time",
      fmt::format(
          "node {} started an election only {} ticks after a vote request from "
          "a node that has a longer log and is not among its voters",
          step.node, step.election_tick - step.memory->yields + step.ticks),
      "campaigned_early"};
}

}  // namespace invariants
