// Entries with the same index and term are the same, and so are all before
// them (Raft paper, figure 3).
#include <fmt/format.h>

#include "invariants/checks.h"

namespace invariants {

std::optional<Violation> LogMatching(const Step& step, const Ghost& ghost) {
  for (size_t i = 0; i < step.appended.size(); ++i) {
    const raft::Entry& entry = step.appended[i];
    const Ghost::Seen* seen = ghost.Find(entry.index, entry.term);
    if (seen == nullptr) continue;
    const uint64_t content = ContentOf(entry);
    if (seen->content != content) {
      return Violation{
          "log_matching",
          fmt::format(
              "node {} has entry {} of term {} with content hash {:016x}, but "
              "the same index and term had hash {:016x} before",
              step.node, entry.index, entry.term, content, seen->content),
          "different_content"};
    }
    const auto previous = PreviousTerm(step, i);
    if (previous && *previous != seen->previous_term) {
      return Violation{
          "log_matching",
          fmt::format("node {} has entry {} of term {} after an entry of term "
                      "{}, but in another log it follows an entry of term {}",
                      step.node, entry.index, entry.term, *previous,
                      seen->previous_term),
          "different_previous_term"};
    }
  }
  return std::nullopt;
}

}  // namespace invariants
