#include "harness/scenario/holds.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "harness/action/work.h"
#include "raft/describe/name.h"

namespace harness::scenario {

bool Holds::Held::Matches(const Action& action) const {
  return action.verb == verb &&
         (filter.from == raft::kNone || filter.from == action.node) &&
         (filter.to == raft::kNone || filter.to == action.peer) &&
         filter.type.value_or(action.type) == action.type;
}

HoldId Holds::Add(const MessageFilter& filter) {
  std::string text =
      fmt::format("a {}", filter.type ? raft::Name(*filter.type) : "message");
  if (filter.from != raft::kNone)
    text += fmt::format(" from node {}", filter.from);
  if (filter.to != raft::kNone) text += fmt::format(" to node {}", filter.to);
  active_[++added_] = {Verb::kDeliver, filter, text};
  return {added_};
}

HoldId Holds::Add(const World& world, raft::NodeId node, NodeWork work) {
  constexpr auto kKinds = std::to_array<std::pair<Verb, std::string_view>>(
      {{Verb::kReady, "a round of the loop"},
       {Verb::kSync, "an fsync"},
       {Verb::kApply, "a batch to apply"},
       {Verb::kHear, "a snapshot to write"}});
  const auto [verb, name] = kKinds.at(std::to_underlying(work));
  if (static_cast<Drive>(world.setup().drive) == Drive::kAtomic ||
      (work == NodeWork::kSnapshot && !world.can(Capability::kInputQueue)) ||
      !world.can(work == NodeWork::kFsync &&
                         world.can(Capability::kChildProcess)
                     ? Capability::kDisk
                     : Capability::kLibrary)) {
    throw ScenarioFailure(fmt::format(
        "{} is no separate action in this cluster; set another `drive`", name));
  }
  active_[++added_] = {
      verb, {.from = node}, fmt::format("{} on node {}", name, node)};
  return {added_};
}

const Holds::Held& Holds::Find(HoldId id) const {
  const auto found = active_.find(id.number);
  if (found == active_.end()) throw ScenarioFailure("the hold is not active");
  return found->second;
}

void Holds::Release(HoldId id) {
  Find(id);
  active_.erase(id.number);
}

bool Holds::Allows(const Action& action) const {
  return std::ranges::none_of(
      active_, [&](const auto& one) { return one.second.Matches(action); });
}

std::optional<Action> Holds::Caught(const World& world, HoldId id) const {
  const Held& held = Find(id);
  const Work* const work = FindWork(held.verb);
  if (work != nullptr && (world.member(held.filter.from).*work->can)()) {
    return Action{.verb = held.verb, .node = held.filter.from};
  }
  for (size_t i = 0; i < world.network.in_flight(); ++i) {
    const Action action =
        Action::About(Verb::kDeliver, world.network.NameOf(i));
    if (held.Matches(action)) return action;
  }
  return std::nullopt;
}

std::string Holds::DescribeAll() const {
  std::string text;
  for (const auto& [number, held] : active_)
    text += "held: " + held.text + "\n";
  return text;
}

}  // namespace harness::scenario
