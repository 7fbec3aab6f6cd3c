// Models of one value for each key.
#include <array>

#include "invariants/linearizability/models/model_tables.h"

namespace lin {
namespace {

// An empty state is kNil.
Value Held(const State& state) { return state.empty() ? kNil : state[0]; }

void Hold(State& state, Value value) {
  state.clear();
  if (value != kNil) state.push_back(value);
}

bool StepRegister(State& state, const Operation& operation, Values& values) {
  const Value before = Held(state);
  if (!operation.Saw(before)) return false;
  switch (operation.verb) {
    case Verb::kRead:
      return true;
    case Verb::kWrite:
      Hold(state, operation.argument);
      return true;
    case Verb::kDelete:
      Hold(state, kNil);
      return true;
    case Verb::kCompareAndSet:
      if (operation.status == Status::kFailed) {
        return before != operation.expected;
      }
      if (before != operation.expected) return false;
      Hold(state, operation.argument);
      return true;
    case Verb::kAppend:
      Hold(state, values.Concat(before, operation.argument));
      return true;
    default:
      return false;
  }
}

bool IsPure(const Operation& operation, const Values&) {
  return operation.verb == Verb::kRead || operation.status == Status::kFailed;
}

std::string_view NothingIsWrong(const Operation&, const Values&) { return ""; }

bool IsListOrNil(Value value) { return value == kNil || Values::IsList(value); }

std::string_view WrongOnLists(const Operation& operation, const Values&) {
  if (!IsListOrNil(operation.argument)) return "the argument is not a list";
  return operation.result == kUnseen || IsListOrNil(operation.result)
             ? ""
             : "the result is not a list";
}

// Its state is the version, which is at least 1, and the value.
bool StepVersioned(State& state, const Operation& operation, Values& values) {
  const Value version = state.empty() ? 0 : state[0];
  const Value value = state.empty() ? kNil : state[1];
  if (operation.verb == Verb::kRead) {
    if (operation.result == kUnseen) return true;
    const auto [rest, seen] = values.Parts(operation.result);
    const Value seen_version = values.Parts(rest).second;
    return (seen_version == kUnseen || seen_version == version) &&
           (seen == kUnseen || seen == value);
  }
  if (operation.status == Status::kFailed) return value != operation.expected;
  if (operation.verb == Verb::kCompareAndSet && value != operation.expected) {
    return false;
  }
  state = {version + 1, operation.argument};
  return operation.Saw(version + 1);
}

std::string_view WrongOnVersioned(const Operation& operation,
                                  const Values& values) {
  const Value seen = operation.result;
  if (seen == kUnseen) return "";
  if (operation.verb != Verb::kRead) {
    if (operation.status == Status::kFailed)
      return "a failed operation cannot have a result";
    return Values::IsInteger(seen) ? "" : "the new version is not an integer";
  }
  constexpr std::string_view kWrong =
      "the result is not a [version value] pair";
  if (!Values::IsList(seen)) return kWrong;
  const std::vector<Value> both = values.Elements(seen);
  if (both.size() != 2) return kWrong;
  return both[0] == kUnseen || Values::IsInteger(both[0])
             ? ""
             : "the version read is not an integer";
}

constexpr uint32_t kVerbsOfAll =
    BitOf(Verb::kRead) | BitOf(Verb::kWrite) | BitOf(Verb::kCompareAndSet);

constexpr auto kModels = std::to_array<Model>({
    {.name = "register",
     .claim = "a value for each key: read, write, compare-and-set",
     .verbs = kVerbsOfAll | BitOf(Verb::kDelete),
     .kind = Kind::kRegister,
     .step = StepRegister,
     .is_pure = IsPure,
     .wrong = NothingIsWrong},
    {.name = "kv",
     .claim = "a store: get, put, delete, compare-and-set of each key",
     .verbs = kVerbsOfAll | BitOf(Verb::kDelete),
     .kind = Kind::kRegister,
     .step = StepRegister,
     .is_pure = IsPure,
     .wrong = NothingIsWrong},
    {.name = "versioned-register",
     .claim = "a value for each key, with a version that counts its writes",
     .verbs = kVerbsOfAll,
     .step = StepVersioned,
     .is_pure = IsPure,
     .wrong = WrongOnVersioned},
    {.name = "list",
     .claim = "a list for each key: get, put, append",
     .verbs = BitOf(Verb::kRead) | BitOf(Verb::kWrite) | BitOf(Verb::kDelete) |
              BitOf(Verb::kAppend),
     .kind = Kind::kList,
     .step = StepRegister,
     .is_pure = IsPure,
     .wrong = WrongOnLists},
});

}  // namespace

std::span<const Model> RegisterModels() { return kModels; }

}  // namespace lin
