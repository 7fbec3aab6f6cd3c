// The budget of the linearizability check at the end of a run.
#pragma once

#include "invariants/linearizability/check.h"
#include "invariants/linearizability/finding.h"

namespace harness {

// For each part of a history. It is far more than a run needs.
inline lin::Budget BudgetOfARun() {
  lin::Budget budget;
  budget.steps = 2'000'000;
  budget.bytes = 200'000'000;
  return budget;
}

// For the one further try that an undecided history gets.
inline lin::Budget Enlarged(lin::Budget budget) {
  budget.steps *= 10;
  budget.bytes *= 4;
  return budget;
}

// Checks a whole history, with that second try.
inline lin::Report CheckHistoryOfARun(lin::History& history,
                                      const lin::Model& model) {
  lin::Report report = lin::Check(history, model, BudgetOfARun());
  if (report.verdict != lin::Verdict::kUndecided) return report;
  return lin::Check(history, model, Enlarged(BudgetOfARun()));
}

}  // namespace harness
