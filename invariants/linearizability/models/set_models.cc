// Models of what is added up: sets and counters.
#include <algorithm>
#include <array>
#include <vector>

#include "invariants/linearizability/count.h"
#include "invariants/linearizability/models/model_tables.h"

namespace lin {
namespace {

// The elements, sorted. A read gives them in any order.
bool StepSet(State& state, const Operation& operation, Values& values) {
  const auto place =
      std::lower_bound(state.begin(), state.end(), operation.argument);
  const bool is_in = place != state.end() && *place == operation.argument;
  switch (operation.verb) {
    case Verb::kAdd:
      if (!operation.Saw(is_in ? 0 : 1)) return false;
      if (!is_in) state.insert(place, operation.argument);
      return true;
    case Verb::kRemove:
      if (!operation.Saw(is_in ? 1 : 0)) return false;
      if (is_in) state.erase(place);
      return true;
    case Verb::kContains:
      return operation.Saw(is_in ? 1 : 0);
    case Verb::kRead: {
      if (operation.result == kUnseen) return true;
      std::vector<Value> seen = values.Elements(operation.result);
      std::sort(seen.begin(), seen.end());
      return std::equal(seen.begin(), seen.end(), state.begin(), state.end());
    }
    default:
      return false;
  }
}

bool IsPureOnSets(const Operation& operation, const Values&) {
  return operation.verb == Verb::kRead || operation.verb == Verb::kContains;
}

std::string_view WrongOnSets(const Operation& operation, const Values&) {
  const Value seen = operation.result;
  if (seen == kUnseen) return "";
  if (operation.verb == Verb::kRead) {
    return seen == kNil || Values::IsList(seen) ? ""
                                                : "the result is not a list";
  }
  return seen == 0 || seen == 1 ? ""
                                : "the result must be true (1) or false (0)";
}

// 0 is the empty state.
bool StepCounter(State& state, const Operation& operation, Values&) {
  const Count count = state.empty() ? 0 : CountOf(state);
  const Value seen = operation.result == kNil ? 0 : operation.result;
  if (seen != kUnseen && seen != count) return false;
  if (operation.verb == Verb::kRead) return true;
  const Count after = count + operation.argument;
  state = after == 0 ? State() : StateOf(after);
  return true;
}

std::string_view WrongOnCounters(const Operation& operation, const Values&) {
  if (operation.verb == Verb::kAdd && !Values::IsInteger(operation.argument)) {
    return "only integers between -2^61 and 2^61 can be added";
  }
  const Value seen = operation.result;
  return seen == kUnseen || seen == kNil || Values::IsInteger(seen)
             ? ""
             : "the result is not an integer between -2^61 and 2^61";
}

constexpr auto kModels = std::to_array<Model>({
    {.name = "set",
     .claim = "a set for each key: add, remove, contains, read all",
     .verbs = BitOf(Verb::kAdd) | BitOf(Verb::kRemove) |
              BitOf(Verb::kContains) | BitOf(Verb::kRead),
     .parts = Parts::kElements,
     .kind = Kind::kSet,
     .step = StepSet,
     .is_pure = IsPureOnSets,
     .wrong = WrongOnSets},
    {.name = "counter",
     .claim = "a sum for each key: add, increment, decrement, read",
     .verbs = BitOf(Verb::kAdd) | BitOf(Verb::kRead),
     .step = StepCounter,
     .wrong = WrongOnCounters},
});

}  // namespace

std::span<const Model> SetModels() { return kModels; }

}  // namespace lin
