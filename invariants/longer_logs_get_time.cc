#include "invariants/longer_logs_get_time.h"

#include <fmt/format.h>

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
          "node {} campaigns {} ticks after one whose log is longer and "
          "whom it does not ask has asked it for a vote",
          step.node, step.election_tick - step.memory->yields + step.ticks),
      "campaigned_early"};
}

}  // namespace invariants
