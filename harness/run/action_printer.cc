#include "harness/run/action_printer.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <utility>

#include "harness/action/host.h"

namespace harness {

void ActionPrinter::Show(uint64_t number, const Action& action,
                         const World& world) {
  const bool no_op =
      world.can(Capability::kLabels) && world.record.no_ops > no_ops_;
  no_ops_ = world.record.no_ops;
  fmt::print("{} {}{}\n", number, Describe(action, table_),
             no_op ? " (no-op)" : "");
  if (world.can(Capability::kCallsOnly)) {
    for (const std::string& note : HostOf(world).notes())
      fmt::print("  {}\n", note);
    return;
  }
  const uint64_t nodes = world.setup().total();
  shown_.resize(nodes);
  for (uint64_t i = 0; i < nodes; ++i) {
    std::string now = world.member(i + 1).Describe();
    if (now == shown_[i]) continue;
    fmt::print("{}\n", now);
    shown_[i] = std::move(now);
  }
  if (world.can(Capability::kLabels)) ShowSent(world);
}

void ActionPrinter::ShowSent(const World& world) {
  std::vector<MessageName> now;
  for (size_t i = 0; i < world.network.in_flight(); ++i) {
    now.push_back(world.network.NameOf(i));
    if (std::ranges::find(in_flight_, now.back()) != in_flight_.end()) continue;
    fmt::print("  possible: {}\n",
               Describe(Action::About(Verb::kDeliver, now.back())));
  }
  in_flight_ = std::move(now);
}

}  // namespace harness
