#include "harness/lin/operations/times.h"

#include <algorithm>
#include <memory>
#include <numeric>
#include <vector>

namespace harness {
namespace {

using lin::Time;

// Whether two calls, or a call and a return, are at the same time.
bool HasTies(const lin::History& history,
             const std::vector<uint32_t>& returns) {
  const auto& operations = history.operations;
  size_t at = 0;
  for (size_t i = 0; i < operations.size(); ++i) {
    const Time called_at = operations[i].called_at;
    if (i > 0 && operations[i - 1].called_at == called_at) return true;
    while (at < returns.size() &&
           operations[returns[at]].returned_at < called_at) {
      ++at;
    }
    if (at < returns.size() &&
        operations[returns[at]].returned_at == called_at) {
      return true;
    }
  }
  return false;
}

}  // namespace

void Untie(lin::History& history) {
  auto& operations = history.operations;
  // What returned, in that order.
  std::vector<uint32_t> returns;
  returns.reserve(operations.size());
  bool sorted = true;
  for (uint32_t i = 0; i < operations.size(); ++i) {
    if (operations[i].returned_at == lin::kNever) continue;
    sorted &= returns.empty() || operations[returns.back()].returned_at <=
                                     operations[i].returned_at;
    returns.push_back(i);
  }
  if (!sorted) {
    std::sort(returns.begin(), returns.end(), [&](uint32_t a, uint32_t b) {
      const Time first = operations[a].returned_at;
      const Time second = operations[b].returned_at;
      return first != second ? first < second : a < b;
    });
  }
  if (!HasTies(history, returns)) return;
  auto clock = std::make_shared<std::vector<Time>>();
  clock->reserve(operations.size() + returns.size());
  size_t at = 0;
  const auto number = [&](Time& time) {
    clock->push_back(time);
    time = static_cast<Time>(clock->size() - 1);
  };
  for (lin::Operation& operation : operations) {
    while (at < returns.size() &&
           operations[returns[at]].returned_at < operation.called_at) {
      number(operations[returns[at++]].returned_at);
    }
    number(operation.called_at);
  }
  while (at < returns.size()) number(operations[returns[at++]].returned_at);
  history.clock = std::move(clock);
}

}  // namespace harness
