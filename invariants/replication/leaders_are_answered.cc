// Who is sent entries, a snapshot or a heartbeat by the leader of its term
// answers, or the leader would wait: also for what it knows already. With
// asynchronous storage the answer may come later, but not when nothing is left
// to do.
#include <fmt/format.h>

#include <string_view>

#include "invariants/checks.h"
#include "invariants/remember.h"

namespace invariants {

std::optional<Violation> LeadersAreAnswered(const Step& step,
                                            const Ghost& /*ghost*/) {
  if (step.memory == nullptr || !step.idle || !step.after.up) {
    return std::nullopt;
  }
  const uint8_t owed = OwedAfter(step, step.memory->owes);
  if (owed == NodeMemory::kNothing) return std::nullopt;
  const std::string_view what = (owed & NodeMemory::kAppend) != 0
                                    ? "entries or a snapshot"
                                    : "a heartbeat";
  return Violation{
      "leaders_are_answered",
      fmt::format("node {} (term {}) received {} from leader {} and has no "
                  "pending work, but sent no response",
                  step.node, step.after.term, what, step.after.lead),
      (owed & NodeMemory::kAppend) != 0 ? "append" : "heartbeat"};
}

}  // namespace invariants
