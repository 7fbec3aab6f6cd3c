// A model of one's own, and a history of it: docs/linearizability.md says more.
#include <cstdio>

#include "invariants/linearizability/check.h"
#include "invariants/linearizability/explain.h"

namespace {

// A register that keeps the greatest number that was written to it.
bool Step(lin::State& state, const lin::Operation& operation, lin::Values&) {
  const lin::Value most = state.empty() ? 0 : state[0];
  if (operation.verb == lin::Verb::kRead) return operation.Saw(most);
  if (operation.argument > most) state = {operation.argument};
  return true;
}

constexpr lin::Model kMaxRegister = {
    .name = "max-register",
    .claim = "the greatest number that was written",
    .verbs = lin::BitOf(lin::Verb::kRead) | lin::BitOf(lin::Verb::kWrite),
    .step = Step};

}  // namespace

int main() {
  lin::History history;
  history.keys = {"x"};
  const auto write = [&](lin::Value value, lin::Time from, lin::Time until) {
    history.operations.push_back({.verb = lin::Verb::kWrite,
                                  .argument = value,
                                  .called_at = from,
                                  .returned_at = until});
  };
  write(7, 0, 3);
  write(5, 1, 2);  // At the same time as the first.
  history.operations.push_back(
      {.process = 1, .result = 5, .called_at = 4, .returned_at = 5});
  const lin::Report report = lin::Check(history, kMaxRegister, {});
  if (report.verdict != lin::Verdict::kNot) return 1;
  std::fputs(lin::Explain(history, kMaxRegister, report.parts[0]).c_str(),
             stdout);
}
