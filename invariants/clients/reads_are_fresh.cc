// A read sees everything that any client was told of before it began (Raft
// thesis §6.4).
#include <fmt/format.h>

#include <algorithm>

#include "invariants/checks.h"

namespace invariants {
namespace {

// What had been answered when the read began, be it in this step; nothing of a
// read that was given up.
std::optional<raft::Index> FloorOf(const Answer& answer, const Step& step,
                                   const Ghost& ghost) {
  const auto is_it = [&](const auto& read) {
    return read.client == answer.client && read.sequence == answer.sequence;
  };
  if (std::ranges::any_of(step.began, is_it)) return ghost.freshest;
  const auto read = std::ranges::find_if(ghost.reads, is_it);
  if (read == ghost.reads.end()) return std::nullopt;
  return read->floor;
}

}  // namespace

std::optional<Violation> ReadsAreFresh(const Step& step, const Ghost& ghost) {
  for (const Answer& answer : step.answered) {
    if (!answer.is_read) continue;
    const auto floor = FloorOf(answer, step, ghost);
    if (!floor || answer.index >= *floor) continue;
    return Violation{
        "reads_are_fresh",
        fmt::format(
            "node {} served read {} of client {} at index {}, but an operation "
            "at index {} had completed before the read started",
            step.node, answer.sequence, answer.client, answer.index, *floor),
        "stale_read"}
        .About(answer.client, answer.sequence);
  }
  return std::nullopt;
}

}  // namespace invariants
