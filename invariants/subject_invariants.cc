#include "invariants/subject_invariants.h"

#include <algorithm>
#include <array>
#include <cstddef>

namespace invariants {
namespace {

constexpr auto kSubjectInvariants = std::to_array<Invariant>({
    {"no_hang",
     "An isolated action ends within the watchdog's limit. A subject replies "
     "to every request within the reply timeout, and a node "
     "without input eventually stops writing.",
     nullptr, 0, Topic::kGeneral, Level::kBlackBox},
    {"answers_are_true",
     "The position in the response to a call holds that call's command. The "
     "response to a read is a length that the list has reached.",
     nullptr, 0, Topic::kClients, Level::kBlackBox},
    {"refused_calls_stay_out",
     "A command is never applied if every call that proposed it was refused.",
     nullptr, 0, Topic::kClients, Level::kBlackBox},
    {"only_calls_are_applied",
     "Every applied command was proposed by a client.", nullptr, 0,
     Topic::kApplying, Level::kBlackBox},
    {"applied_at_most_once",
     "If the adapter declares at-most-once, a command is applied at no more "
     "positions than it was submitted, unless the network has duplicated a "
     "message since.",
     nullptr, 0, Topic::kApplying, Level::kBlackBox},
    {"applied_indexes_match",
     "If the adapter reports log indexes, a command is applied with an index "
     "that its caller was given. While a node is up, its indexes are "
     "consecutive, and continue after a snapshot's.",
     nullptr, 0, Topic::kApplying, Level::kBlackBox},
    {"commits_have_a_quorum",
     "A leader commits an entry only if a quorum has held it, in any "
     "membership that can be in effect (Raft paper §5.3, figure 2).",
     nullptr, 0, Topic::kCommitment, Level::kProtocol},
    {"elections_have_a_quorum",
     "A node is elected only if a quorum may have voted for it in that term, "
     "in any membership that can be in effect (Raft paper §5.2, figure 2).",
     nullptr, 0, Topic::kElections, Level::kProtocol},
    {"lists_never_shrink",
     "While a node is up, no snapshot replaces its state machine with an older "
     "state (Raft paper §7).",
     nullptr, 0, Topic::kApplying, Level::kProtocol},
});

}  // namespace

std::span<const Invariant> SubjectInvariants() { return kSubjectInvariants; }

const Invariant* FindInvariant(std::string_view name) {
  for (const std::span<const Invariant> table : {All(), SubjectInvariants()}) {
    const auto row = std::ranges::find(table, name, &Invariant::name);
    if (row != table.end()) return &*row;
  }
  return nullptr;
}

std::string_view Name(Level level) {
  constexpr auto kLevelNames = std::to_array<std::string_view>(
      {"black-box", "protocol", "optional", "library"});
  return kLevelNames[static_cast<size_t>(level)];
}

Level ReportedLevel(std::string_view name) {
  const Invariant* row = FindInvariant(name);
  return row == nullptr || row->level == Level::kBlackBox ? Level::kBlackBox
                                                          : Level::kProtocol;
}

}  // namespace invariants
