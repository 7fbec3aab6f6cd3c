#include "invariants/linearizability/verify.h"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <vector>

namespace lin {

std::string WrongWith(History& history, const Model& model, Part part,
                      std::span<const uint32_t> order, Time until) {
  std::vector<bool> placed(part.size());
  State state;
  Time latest_call = kAlways;
  for (const uint32_t position : order) {
    if (position >= part.size())
      return "the order contains a position outside the partition";
    const Operation& operation = history.operations[part[position]];
    const uint64_t id = history.IdOf(part[position]);
    if (placed[position])
      return fmt::format("operation {} occurs twice in the order", id);
    placed[position] = true;
    if (operation.called_at >= until) {
      return fmt::format("operation {} was called after the end of the prefix",
                         id);
    }
    if (operation.returned_at < latest_call) {
      return fmt::format(
          "operation {} is ordered after an operation that was called after it "
          "returned",
          id);
    }
    latest_call = std::max(latest_call, operation.called_at);
    if (!model.step(state, operation, history.values)) {
      return fmt::format(
          "the model rejects operation {} at its position in the order", id);
    }
  }
  for (size_t i = 0; i < part.size(); ++i) {
    const Operation& operation = history.operations[part[i]];
    if (placed[i] || operation.status == Status::kUnknown) continue;
    if (operation.returned_at < until) {
      return fmt::format("operation {} is missing from the order",
                         history.IdOf(part[i]));
    }
  }
  return {};
}

}  // namespace lin
