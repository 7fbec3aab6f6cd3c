// ChangesAreMade: a committed change leads where it says, or is refused.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <string>
#include <string_view>

#include "invariants/checks.h"
#include "invariants/membership_model.h"
#include "invariants/reason.h"
#include "raft/wire/conf_change_codec.h"

namespace invariants {
namespace {

std::string Text(const raft::ConfState& members) {
  return fmt::format(
      "voters {}, outgoing voters {}, learners {}, next learners {}{}",
      members.voters, members.voters_outgoing, members.learners,
      members.learners_next, members.auto_leave ? ", auto-leave" : "");
}

const AskedChange* Find(const Step& step, raft::Index index) {
  const auto found = std::find_if(
      step.asked_changes.begin(), step.asked_changes.end(),
      [&](const AskedChange& asked) { return asked.index == index; });
  return found == step.asked_changes.end() ? nullptr : &*found;
}

// Follows one change: what comes of `members`. Returns what is wrong with how
// the library went about it; empty if nothing is.
Reason Follow(const Step& step, const raft::Entry& entry,
              raft::ConfState& members) {
  const auto change = raft::wire::DecodeConfChangeEntry(entry);
  if (!change) {
    return {"undecodable", "the entry does not decode as a membership change"};
  }
  const AskedChange* asked = Find(step, entry.index);
  if (asked == nullptr) {
    return {"not_offered", "the change was not offered to the application"};
  }
  if (!asked->accepted) {
    if (!asked->failed) return {};
    return {"vetoed_and_failed",
            "the application rejected the change, but the library also "
            "reported it as failed"};
  }
  const auto after = MembershipAfter(members, *change);
  if (!after) {
    if (asked->failed) return {};
    return {"failure_not_reported",
            "the change is invalid, but no failure was reported to the "
            "application"};
  }
  if (asked->failed) {
    return {"valid_change_failed",
            "the change is valid, but it was reported as failed"};
  }
  members = *after;
  return {};
}

}  // namespace

std::optional<Violation> ChangesAreMade(const Step& step,
                                        const Ghost& /*ghost*/) {
  if (step.membership == nullptr || step.membership_began == nullptr) {
    return std::nullopt;
  }
  raft::ConfState members = *step.membership_began;
  const raft::Index began =
      step.installed != nullptr ? step.installed->index : 0;
  raft::Index last = 0;
  for (const raft::Entry& entry : step.applied) {
    if (entry.type == raft::EntryType::kNormal || entry.index <= began) {
      continue;
    }
    last = entry.index;
    const raft::ConfState before = members;
    const Reason wrong = Follow(step, entry, members);
    if (wrong.key.empty()) continue;
    return Violation{
        "changes_are_made",
        fmt::format(
            "node {} applied the membership change at index {} to ({}): {}",
            step.node, entry.index, Text(before), wrong.text),
        std::string(wrong.key)};
  }
  if (last == 0 || members == *step.membership) return std::nullopt;
  return Violation{
      "changes_are_made",
      fmt::format("node {} applied the membership change at index {} and has "
                  "({}), but the correct result is ({})",
                  step.node, last, Text(*step.membership), Text(members)),
      "wrong_result"};
}

}  // namespace invariants
