// No two nodes ever apply different entries at the same index (Raft paper,
// figure 3).
#include <fmt/format.h>

#include "invariants/checks.h"

namespace invariants {

std::optional<Violation> StateMachineSafety(const Step& step,
                                            const Ghost& ghost) {
  for (const raft::Entry& entry : step.applied) {
    if (entry.index >= ghost.applied.size()) break;
    const Ghost::Applied& known = ghost.applied[entry.index];
    if (known.content == 0) continue;
    const uint64_t content = ContentOf(entry);
    if (known.term == entry.term && known.content == content) continue;
    return Violation{
        "state_machine_safety",
        fmt::format("node {} applied entry {} of term {} with content hash "
                    "{:016x}, but an entry of term {} with hash {:016x} was "
                    "already applied at that index",
                    step.node, entry.index, entry.term, content, known.term,
                    known.content),
        "different_entry"};
  }
  return std::nullopt;
}

}  // namespace invariants
