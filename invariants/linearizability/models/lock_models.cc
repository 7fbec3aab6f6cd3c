// Models of what only one may have.
#include <array>

#include "invariants/linearizability/models/model_tables.h"

namespace lin {
namespace {

// 1 while somebody has it.
bool StepMutex(State& state, const Operation& operation, Values&) {
  const bool acquires = operation.verb == Verb::kAcquire;
  if (state.empty() != acquires) return false;
  state.clear();
  if (acquires) state.push_back(1);
  return true;
}

// Who has it.
bool StepOwned(State& state, const Operation& operation, Values&) {
  if (operation.verb == Verb::kAcquire) {
    if (!state.empty()) return false;
    state.push_back(operation.argument);
    return true;
  }
  if (state.empty() || state[0] != operation.argument) return false;
  state.clear();
  return true;
}

// Who has it, and how often.
bool StepReentrant(State& state, const Operation& operation, Values&) {
  const bool acquires = operation.verb == Verb::kAcquire;
  if (state.empty()) {
    if (acquires) state = {operation.argument, 1};
    return acquires;
  }
  if (state[0] != operation.argument) return false;
  state[1] += acquires ? 1 : -1;
  if (state[1] == 0) state.clear();
  return true;
}

bool IsPure(const Operation&, const Values&) { return false; }

std::string_view Wrong(const Operation& operation, const Values&) {
  return operation.result == kUnseen ? ""
                                     : "this operation cannot have a result";
}

std::string_view WrongOnOwned(const Operation& operation,
                              const Values& values) {
  return operation.argument == kNil ? "the operation specifies no owner"
                                    : Wrong(operation, values);
}

constexpr uint32_t kVerbsOfAll = BitOf(Verb::kAcquire) | BitOf(Verb::kRelease);

constexpr auto kModels = std::to_array<Model>({
    {.name = "mutex",
     .claim = "a lock per key, which any process may release",
     .verbs = kVerbsOfAll,
     .step = StepMutex,
     .is_pure = IsPure,
     .wrong = Wrong},
    {.name = "owned-mutex",
     .claim = "a lock per key, which only its owner may release",
     .verbs = kVerbsOfAll,
     .step = StepOwned,
     .is_pure = IsPure,
     .wrong = WrongOnOwned},
    {.name = "reentrant-mutex",
     .claim = "a lock per key, which its owner may acquire repeatedly",
     .verbs = kVerbsOfAll,
     .step = StepReentrant,
     .is_pure = IsPure,
     .wrong = WrongOnOwned},
});

}  // namespace

std::span<const Model> LockModels() { return kModels; }

}  // namespace lin
