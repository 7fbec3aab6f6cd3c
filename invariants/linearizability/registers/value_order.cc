#include "invariants/linearizability/registers/value_order.h"

#include <algorithm>
#include <numeric>
#include <tuple>
#include <utility>

namespace lin {
namespace {

// The write of a value and its reads, as a range of positions sorted by value.
struct ValueGroup {
  Time zone_begin = kAlways;
  uint32_t begin = 0;
  uint32_t end = 0;
};

}  // namespace

std::vector<uint32_t> OrderByValue(const History& history, Part part) {
  const auto at = [&](uint32_t position) -> const Operation& {
    return history.operations[part[position]];
  };
  const auto reads = [&](uint32_t i) { return at(i).verb == Verb::kRead; };
  const auto value_of = [&](uint32_t i) {
    return reads(i) ? at(i).result : at(i).argument;
  };
  size_t writes = 0;
  for (uint32_t i = 0; i < part.size(); ++i) {
    if (!reads(i) && (at(i).verb != Verb::kWrite || at(i).result != kUnseen)) {
      return {};
    }
    writes += reads(i) ? 0 : 1;
  }
  std::vector<uint32_t> by_value(part.size());
  std::iota(by_value.begin(), by_value.end(), 0);
  std::ranges::sort(by_value, {}, [&](uint32_t i) {
    return std::tuple(value_of(i), reads(i), i);
  });
  std::vector<ValueGroup> groups;
  groups.reserve(writes + 1);
  for (uint32_t begin = 0, end = 0; begin < by_value.size(); begin = end) {
    const Value value = value_of(by_value[begin]);
    Time first_return = kNever;
    Time last_call = kAlways;
    for (; end < by_value.size() && value_of(by_value[end]) == value; ++end) {
      if (reads(by_value[end]) == (end == begin && value != kNil)) return {};
      first_return = std::min(first_return, at(by_value[end]).returned_at);
      last_call = std::max(last_call, at(by_value[end]).called_at);
    }
    if (first_return == kNever) continue;  // An unobserved, unknown write.
    groups.push_back(
        {value == kNil ? kAlways : std::min(first_return, last_call), begin,
         end});
  }
  std::ranges::sort(groups, {}, [](const ValueGroup& group) {
    return std::pair(group.zone_begin, group.begin);
  });
  std::vector<uint32_t> order;
  order.reserve(part.size());
  for (const ValueGroup& group : groups) {
    order.insert(order.end(), by_value.begin() + group.begin,
                 by_value.begin() + group.end);
  }
  return order;
}

}  // namespace lin
