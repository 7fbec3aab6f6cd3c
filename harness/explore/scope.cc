#include "harness/explore/scope.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <string_view>

#include "harness/explore/start/start.h"

namespace harness {
namespace {

bool IsUnused(Budget budget, const Model& model, const Exploration& found) {
  return model.Limit(budget) != 0 &&
         (found.counts.used_budgets >> static_cast<size_t>(budget) & 1) == 0;
}

// The table of bounds begins with the budgets.
std::string NeverHappened(Budget budget, const Model& model) {
  return fmt::format("{}={} was requested, but none happened",
                     Bounds()[static_cast<size_t>(budget)].name,
                     model.Limit(budget));
}

std::string BoundsToRaise(const Model& model, const Exploration& found) {
  const bool led = found.counts.leader_terms != 0;
  std::vector<std::string_view> names;
  if (!led && model.Limit(Budget::kTimeouts) == 0)
    names.emplace_back("timeouts");
  if (found.counts.beyond != 0) names.emplace_back("in_flight");
  if (found.depth_bound) names.emplace_back("depth");
  if (model.deviations != 0) names.emplace_back("deviations");
  if (!names.empty()) return fmt::to_string(fmt::join(names, " or "));
  if (!led) return "timeouts or terms";
  // A transfer needs a peer, and a client has one open call at a time.
  return model.setup.total() == 1 ? "nodes" : "retries";
}

}  // namespace

std::string WhyVacuous(const Model& model, const Exploration& found) {
  using enum Budget;
  std::string why = found.counts.leader_terms == 0 ? "no node ever led" : "";
  for (const Budget budget : {kProposals, kReads, kChanges, kTransfers}) {
    if (why.empty() && IsUnused(budget, model, found))
      why = NeverHappened(budget, model);
  }
  return why.empty() ? why : why + "; raise " + BoundsToRaise(model, found);
}

std::vector<std::string> RestrictionsOfBounds(const Model& model,
                                              const Exploration& found) {
  std::vector<std::string> lines;
  if (model.start) lines = model.start->warnings;
  if (found.counts.beyond != 0) {
    lines.emplace_back("states with more messages than in_flight were skipped");
  }
  if (found.depth_bound)
    lines.push_back(fmt::format("schedules ended at depth={}", model.depth));
  if (model.deviations != 0) {
    lines.push_back(fmt::format("only schedules with fewer deviations than {}",
                                model.deviations));
  }
  const uint64_t terms =
      model.terms + 1 - (model.start ? model.start->highest_term : 1);
  if (model.Limit(Budget::kTimeouts) > terms) {
    lines.push_back(fmt::format("elections ended at terms={}", terms));
  }
  if (model.propose_anywhere == 0 &&
      model.Limit(Budget::kProposals) + model.Limit(Budget::kReads) != 0) {
    lines.emplace_back("clients called only leaders (propose_anywhere=off)");
  }
  for (size_t i = 0; i < kBudgets && !found.trace; ++i) {
    const auto budget = static_cast<Budget>(i);
    if (IsUnused(budget, model, found))
      lines.push_back(NeverHappened(budget, model));
  }
  if (model.settle == 0) lines.emplace_back("liveness was not checked");
  return lines;
}

std::vector<std::string> RestrictionsOfBackend(const SubjectSettings& settings,
                                               Capabilities can) {
  std::vector<std::string> lines = settings.without;
  for (std::string& line : lines) line.insert(0, "--without ");
  if (can.Has(Capability::kLibrary)) return lines;
  if (settings.black_box || !can.Has(Capability::kLog)) {
    lines.emplace_back("only black-box invariants were checked");
  }
  if (!can.Has(Capability::kDisk)) {
    lines.emplace_back("crashes lose no write without the capability disk");
  }
  return lines;
}

}  // namespace harness
