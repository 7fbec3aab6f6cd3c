// Key-value stores with more operations than a register has. Only the general
// search checks them.
//
// - versioned-kv: as versioned-register, but a compare-and-set expects a
//   version instead of a value.
// - extended-kv: as kv, and also add, which has an integer as its argument and
//   may have the number before it as its result. A missing key counts as 0. The
//   `expected` of a delete is 1 if the key existed, 0 if it did not, and kNil
//   if the client did not learn that. A read whose `expected` is 0 may see 0
//   for a missing key.
#include <array>

#include "invariants/linearizability/models/model_tables.h"

namespace lin {
namespace {

// The state is the version and the value.
bool StepVersionedStore(State& state, const Operation& operation,
                        Values& values) {
  const Value version = state.empty() ? 0 : state[0];
  if (operation.verb == Verb::kRead) {
    if (operation.result == kUnseen) return true;
    const auto [rest, seen] = values.Parts(operation.result);
    const Value seen_version = values.Parts(rest).second;
    return (seen_version == kUnseen || seen_version == version) &&
           (seen == kUnseen || seen == (state.empty() ? kNil : state[1]));
  }
  if (operation.status == Status::kFailed) return version != operation.expected;
  if (operation.verb == Verb::kCompareAndSet && version != operation.expected) {
    return false;
  }
  state = {version + 1, operation.argument};
  return operation.Saw(version + 1);
}

std::string_view WrongOnVersionedStore(const Operation& operation,
                                       const Values& values) {
  if (operation.verb == Verb::kCompareAndSet &&
      !Values::IsInteger(operation.expected)) {
    return "the expected version is not an integer";
  }
  return FindModel("versioned-register")->wrong(operation, values);
}

bool StepExtendedStore(State& state, const Operation& operation, Values&) {
  const Value before = state.empty() ? kNil : state[0];
  // A counter may be read as 0 before its first update.
  const bool saw_zero =
      before == kNil && operation.result == 0 &&
      (operation.verb == Verb::kAdd ||
       (operation.verb == Verb::kRead && operation.expected == 0));
  if (!operation.Saw(before) && !saw_zero) return false;
  Value after = operation.argument;
  switch (operation.verb) {
    case Verb::kRead:
      return true;
    case Verb::kCompareAndSet:
      if (operation.status == Status::kFailed) {
        return before != operation.expected;
      }
      if (before != operation.expected) return false;
      break;
    case Verb::kDelete:
      if (operation.expected != kNil &&
          (operation.expected == 1) != (before != kNil)) {
        return false;
      }
      after = kNil;
      break;
    case Verb::kAdd:
      if (before == kNil) break;
      if (!Values::IsInteger(before)) return false;
      after += before;
      if (!Values::IsInteger(after)) return false;
      break;
    default:
      break;
  }
  state.clear();
  if (after != kNil) state.push_back(after);
  return true;
}

bool IsPureOnStore(const Operation& operation, const Values&) {
  return operation.verb == Verb::kRead || operation.status == Status::kFailed ||
         (operation.verb == Verb::kDelete && operation.expected == 0);
}

std::string_view WrongOnExtendedStore(const Operation& operation,
                                      const Values&) {
  return operation.verb == Verb::kAdd && !Values::IsInteger(operation.argument)
             ? "only integers between -2^61 and 2^61 can be added"
             : "";
}

constexpr uint32_t kStoreVerbs =
    BitOf(Verb::kRead) | BitOf(Verb::kWrite) | BitOf(Verb::kCompareAndSet);

constexpr auto kStoreModels = std::to_array<Model>({
    {.name = "versioned-kv",
     .claim = "a store in which a put succeeds only at the expected version",
     .verbs = kStoreVerbs,
     .step = StepVersionedStore,
     .is_pure = IsPureOnStore,
     .wrong = WrongOnVersionedStore},
    {.name = "extended-kv",
     .claim = "a store with increments, and deletes that report a missing key",
     .verbs = kStoreVerbs | BitOf(Verb::kDelete) | BitOf(Verb::kAdd),
     .step = StepExtendedStore,
     .is_pure = IsPureOnStore,
     .wrong = WrongOnExtendedStore},
});

}  // namespace

std::span<const Model> StoreModels() { return kStoreModels; }

}  // namespace lin
