// Work: what a node has to do that the drives but atomic make actions of.
#pragma once

#include <algorithm>
#include <array>
#include <optional>

#include "harness/action/action.h"
#include "harness/world/replica.h"

namespace harness {

struct Work {
  Verb verb;
  bool (Member::*can)() const;  // Whether a node has such work.
  void (Replica::*does)(Output& output);
};

// In the order in which it arises.
inline constexpr auto kWork = std::to_array<Work>({
    {Verb::kReady, &Member::CanTake, &Replica::Take},
    {Verb::kSync, &Member::CanSync, &Replica::Sync},
    {Verb::kHear, &Member::CanHear, &Replica::Hear},
    {Verb::kApply, &Member::CanApply, &Replica::Apply},
});

// Null if the verb is none of them.
constexpr const Work* FindWork(Verb verb) {
  const auto found =
      std::find_if(kWork.begin(), kWork.end(),
                   [verb](const Work& work) { return work.verb == verb; });
  return found == kWork.end() ? nullptr : &*found;
}

constexpr bool IsWork(Verb verb) { return FindWork(verb) != nullptr; }

// Of the work that a node has, what arose first; nothing if it has none.
inline std::optional<Verb> OldestWork(const Member& replica) {
  const auto found = std::find_if(
      kWork.rbegin(), kWork.rend(),
      [&replica](const Work& work) { return (replica.*work.can)(); });
  if (found == kWork.rend()) return std::nullopt;
  return found->verb;
}

}  // namespace harness
