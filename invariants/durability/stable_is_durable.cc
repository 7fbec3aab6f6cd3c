// What a node takes for durable is, and when nothing is left to write it takes
// all of its log for durable (Raft paper §5, figure 2).
// What the node takes for durable is what is judged, by its disk; of snapshots,
// too. That nothing is left to write its driver says.
#include <fmt/format.h>

#include <string_view>

#include "invariants/checks.h"

namespace invariants {

std::optional<Violation> StableIsDurable(const Step& step,
                                         const Ghost& /*ghost*/) {
  if (step.log == nullptr || step.unstable_from == 0) return std::nullopt;
  // No snapshot waits to be written; one that did before is there.
  if (step.accepted_before > step.durable.snapshot_index) {
    return Violation{
        "stable_is_durable",
        fmt::format("node {} treats the snapshot at index {} as durable, but "
                    "the snapshot on its disk is at index {}",
                    step.node, step.accepted_before,
                    step.durable.snapshot_index),
        "snapshot_not_durable"};
  }
  const raft::Index stable = step.unstable_from - 1;
  const auto fall = [&](std::string_view key, std::string_view what) {
    return Violation{
        "stable_is_durable",
        fmt::format("node {} treats its log as durable up to index {} (last "
                    "index {}), but {}",
                    step.node, stable, step.after.last_index, what),
        std::string(key)};
  };
  if (step.idle && stable < step.after.last_index) {
    return fall("unstable_when_idle", "no write is pending for the rest");
  }
  if (step.durable.last_index < stable) {
    return fall("beyond_disk", fmt::format("the log on disk ends at index {}",
                                           step.durable.last_index));
  }
  const auto term = step.log->TermAt(stable);
  if (!term || !step.stable_term || *term == *step.stable_term) {
    return std::nullopt;
  }
  return fall(
      "different_term",
      fmt::format("that entry has term {} on disk and term {} in memory",
                  *step.stable_term, *term));
}

}  // namespace invariants
