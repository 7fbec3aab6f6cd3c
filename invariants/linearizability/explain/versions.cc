#include "invariants/linearizability/explain/versions.h"

#include <algorithm>

namespace lin {
namespace {

// Its state is the least version that it may have, the value, and 1 if the
// version may be greater: before one that was not told its version others may
// have written, even where it did not need them. The value is kUnseen where
// others may have written any.
bool StepVersions(State& state, const Operation& operation, Values& values) {
  if (state.empty()) state = {0, kNil, 0};
  const bool may_be_greater = state[2] == 1;
  const auto fits = [&](Value seen, Value least) {
    return seen == kUnseen || seen == least || (may_be_greater && seen > least);
  };
  const auto may_be = [&](Value value) {
    return value == kUnseen || state[1] == kUnseen || state[1] == value;
  };
  if (operation.verb == Verb::kRead) {
    Value version = kUnseen;
    Value value = kUnseen;
    if (operation.result != kUnseen) {
      const auto parts = values.Parts(operation.result);
      version = values.Parts(parts.first).second;
      value = parts.second;
    }
    if (!fits(version, state[0]) || !may_be(value)) return false;
    if (version != state[0] || value != kUnseen) state[1] = value;
    state = {std::max(version, state[0]), state[1], version == kUnseen ? 1 : 0};
    return true;
  }
  if (operation.status == Status::kFailed) {
    return state[1] != operation.expected;
  }
  const Value made = operation.result;
  if (!fits(made, state[0] + 1) ||
      (operation.verb == Verb::kCompareAndSet && !may_be(operation.expected))) {
    return false;
  }
  state = {made == kUnseen ? state[0] + 1 : made, operation.argument,
           made == kUnseen ? 1 : 0};
  return true;
}

bool MakesVersion(const Operation& operation) {
  return operation.verb != Verb::kRead && operation.status != Status::kFailed;
}

}  // namespace

const Model& VersionsAmongOthers() {
  static const Model kModel = {
      .name = "versions among others",
      .claim = "a versioned register that other operations also write",
      .step = StepVersions,
      .is_pure = [](const Operation&, const Values&) { return false; }};
  return kModel;
}

VersionCounts::VersionCounts(const History& history, Part part)
    : history_(history), part_(part) {
  for (uint32_t i = 0; i < part.size(); ++i) {
    if (!MakesVersion(At(i))) continue;
    calls_.push_back(At(i).called_at);
    returns_.push_back(At(i).returned_at);
  }
  std::sort(returns_.begin(), returns_.end());
}

// Nothing if the operation tells none.
Value VersionCounts::VersionAt(uint32_t position) const {
  const Value told = At(position).result;
  if (told == kUnseen || At(position).verb != Verb::kRead) return told;
  return history_.values.Parts(history_.values.Parts(told).first).second;
}

bool VersionCounts::CountTooFar(std::span<const uint32_t> members) const {
  const auto count = [&](Time begin, Time end) {
    const auto called = std::lower_bound(calls_.begin(), calls_.end(), end);
    const auto over = std::upper_bound(returns_.begin(), returns_.end(), begin);
    return (called - calls_.begin()) - (over - returns_.begin());
  };
  for (const uint32_t later : members) {
    const Value version = VersionAt(later);
    if (version == kUnseen) continue;
    const Time end = At(later).returned_at;
    if (version > count(kAlways, end)) return true;
    for (const uint32_t earlier : members) {
      const Value before = VersionAt(earlier);
      const Time begin = At(earlier).called_at;
      if (before == kUnseen || before >= version || begin >= end) continue;
      const Value own = MakesVersion(At(earlier)) ? 1 : 0;
      if (version - before > count(begin, end) - own) return true;
    }
  }
  return false;
}

}  // namespace lin
