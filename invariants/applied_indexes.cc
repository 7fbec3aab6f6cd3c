#include "invariants/applied_indexes.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <utility>

namespace invariants {

void AppliedIndexes::Called(uint64_t call, uint64_t command) {
  commands_[command].open.insert(call);
}

void AppliedIndexes::Refused(uint64_t call, uint64_t command) {
  commands_[command].open.erase(call);
}

std::optional<Violation> AppliedIndexes::Accepted(uint64_t call,
                                                  uint64_t command,
                                                  raft::Index index) {
  commands_[command].open.erase(call);
  commands_[command].accepted.insert(index);
  return Check(command);
}

std::optional<Violation> AppliedIndexes::Applied(raft::NodeId node,
                                                 uint64_t command,
                                                 raft::Index index,
                                                 uint64_t skipped) {
  const raft::Index last = std::exchange(last_[node], index);
  if (index == 0) return std::nullopt;
  commands_[command].applied.emplace(index, node);
  if (last != 0 && (index <= last || index > last + 1 + skipped)) {
    return Violation{
        "applied_indexes_match",
        fmt::format("node {} applied command {} with index {}, but its "
                    "previous command or snapshot had index {}",
                    node, command, index, last),
        "not_consecutive"};
  }
  return Check(command);
}

std::optional<Violation> AppliedIndexes::Check(uint64_t command) const {
  const Command& known = commands_.at(command);
  // Other invariants judge a command that no call got accepted.
  if (!known.open.empty() || known.accepted.empty()) return std::nullopt;
  for (const auto& [index, node] : known.applied) {
    if (known.accepted.contains(index)) continue;
    return Violation{
        "applied_indexes_match",
        fmt::format("node {} applied command {} with index {}, "
                    "but its caller was given index {}",
                    node, command, index, fmt::join(known.accepted, " or ")),
        "caller_got_another"};
  }
  return std::nullopt;
}

}  // namespace invariants
