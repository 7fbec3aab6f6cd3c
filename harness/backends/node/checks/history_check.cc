#include <optional>
#include <string>

#include "harness/action/backend/history_budget.h"
#include "harness/backends/node/run_state.h"
#include "invariants/linearizability/check.h"
#include "invariants/linearizability/explain.h"
#include "invariants/linearizability/history.h"
#include "invariants/linearizability/model.h"
#include "raft/base/check.h"

namespace harness::node_sim {
namespace {

lin::History ClientHistory(const RunState& run) {
  lin::History history;
  for (const Operation& sent : run.operations.all()) {
    const bool answered = sent.returned_at != 0;
    const bool may_matter = sent.is_query
                                ? answered && run.workload.query != nullptr
                                : answered || sent.unrefused_calls > 0;
    if (!may_matter) continue;
    ClientOperation seen = {.is_query = sent.is_query,
                            .request = sent.bytes,
                            .response = std::nullopt};
    if (answered) seen.response = sent.response;
    lin::Operation operation =
        run.workload.model.translate(seen, history.values);
    // A client may abandon an operation, so each is a process of its own.
    operation.process = sent.number;
    operation.called_at = static_cast<lin::Time>(sent.called_at);
    operation.returned_at =
        answered ? static_cast<lin::Time>(sent.returned_at) : lin::kNever;
    if (!answered) operation.status = lin::Status::kUnknown;
    while (history.keys.size() <= operation.key) {
      history.keys.push_back(std::to_string(history.keys.size()));
    }
    history.operations.push_back(operation);
  }
  return history;
}

}  // namespace

bool CheckHistory(RunState& run, uint64_t& checked) {
  const lin::Model& model = *run.workload.model.model;
  lin::History history = ClientHistory(run);
  const std::string wrong = lin::WrongFor(model, history);
  RAFT_CHECK(wrong.empty(), "the workload's history does not fit its model: {}",
             wrong);
  if (!history.operations.empty()) ++checked;
  const lin::Report report = CheckHistoryOfARun(history, model);
  if (const lin::PartReport* const part = report.First(lin::Verdict::kNot)) {
    run.events.Violate("linearizability", "node.model", "{}",
                       lin::InOneLine(history, model, *part));
    for (const lin::Witness& witness : part->finding.conflict) {
      const lin::Operation& named =
          history.operations[part->part[witness.position]];
      run.oracle.results().Name(run.operations.all()[named.process]);
    }
  }
  return report.verdict != lin::Verdict::kUndecided;
}

}  // namespace harness::node_sim
