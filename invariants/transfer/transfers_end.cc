// A transfer has one election timeout, however often it is asked for (Raft
// thesis §3.10).
// Its time is that of the world (NodeMemory::timer); that its own timer goes
// back is told at once, before the time is over.
#include <fmt/format.h>

#include "invariants/checks.h"

namespace invariants {

std::optional<Violation> TransfersEnd(const Step& step,
                                      const Ghost& /*ghost*/) {
  const NodeView& before = step.before;
  const NodeView& after = step.after;
  if (before.transferee == raft::kNone ||
      before.transferee != after.transferee || before.term != after.term) {
    return std::nullopt;
  }
  const uint64_t ticks = step.memory->timer + step.ticks;
  if (ticks >= step.election_tick) {
    return Violation{"transfers_end",
                     fmt::format("leader {} is still transferring leadership "
                                 "to node {} after {} ticks",
                                 step.node, after.transferee, ticks),
                     "not_aborted"};
  }
  if (after.election_elapsed >= before.election_elapsed) return std::nullopt;
  return Violation{
      "transfers_end",
      fmt::format("leader {} extended its leadership transfer to node {} by "
                  "setting its timer back from {} to {}",
                  step.node, after.transferee, before.election_elapsed,
                  after.election_elapsed),
      "timer_reset"};
}

}  // namespace invariants
