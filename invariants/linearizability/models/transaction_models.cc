// A model of many keys that change together.
#include <algorithm>
#include <array>
#include <vector>

#include "invariants/linearizability/models/model_tables.h"
#include "invariants/linearizability/transaction.h"

namespace lin {
namespace {

// The keys that have a value, sorted, each with it. Nothing if the deed cannot
// have been so.
bool Do(State& state, const Deed& deed, Values& values) {
  size_t at = 0;
  while (at < state.size() && state[at] < deed.key) at += 2;
  const bool is_there = at < state.size() && state[at] == deed.key;
  const Value before = is_there ? state[at + 1] : kNil;
  Value after = deed.value;
  if (deed.what == Deed::What::kRead) {
    return deed.value == kUnseen || deed.value == before;
  }
  if (deed.what == Deed::What::kAppend) {
    if (before != kNil && !Values::IsList(before)) return false;
    after = values.Append(before, deed.value);
  }
  if (after == kNil) {
    if (is_there) state.erase(state.begin() + at, state.begin() + at + 2);
  } else if (is_there) {
    state[at + 1] = after;
  } else {
    const Value added[] = {deed.key, after};
    state.insert(state.begin() + at, std::begin(added), std::end(added));
  }
  return true;
}

bool Step(State& state, const Operation& operation, Values& values) {
  for (const Deed& deed : DeedsOf(values, operation.argument)) {
    if (!Do(state, deed, values)) return false;
  }
  return true;
}

bool IsPure(const Operation& operation, const Values& values) {
  const std::vector<Deed> deeds = DeedsOf(values, operation.argument);
  return std::all_of(deeds.begin(), deeds.end(), [](const Deed& deed) {
    return deed.what == Deed::What::kRead;
  });
}

std::string_view Wrong(const Operation& operation, const Values& values) {
  if (operation.result != kUnseen)
    return "a transaction has no separate result: its reads belong in the "
           "argument";
  return DeedsOf(values, operation.argument).empty()
             ? "the argument is not a list of reads, writes and appends"
             : "";
}

constexpr auto kModels = std::to_array<Model>({
    {.name = "multi-register",
     .claim = "registers and lists that transactions read and write atomically",
     .verbs = BitOf(Verb::kTransaction),
     .parts = Parts::kTransactions,
     .step = Step,
     .is_pure = IsPure,
     .wrong = Wrong},
});

}  // namespace

std::span<const Model> TransactionModels() { return kModels; }

}  // namespace lin
