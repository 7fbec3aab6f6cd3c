#include "harness/explore/scope.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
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

bool Assigns(std::span<const std::string> set, std::string_view name) {
  return std::ranges::any_of(set, [&](std::string_view one) {
    return one.substr(0, one.find('=')) == name;
  });
}

uint64_t NewTerms(const Model& model) {
  return model.terms + 1 - (model.start ? model.start->highest_term : 1);
}

bool TermsMayCut(const Model& model) {
  return model.Limit(Budget::kTimeouts) > NewTerms(model);
}

std::string WhyVacuous(const Model& model, const ExploreRequest& request,
                       const Exploration& found) {
  using enum Budget;
  std::string why = found.counts.leader_terms == 0 ? "no node ever led" : "";
  for (const Budget budget : {kProposals, kReads, kChanges, kTransfers}) {
    if (why.empty() && IsUnused(budget, model, found))
      why = NeverHappened(budget, model);
  }
  if (!why.empty()) return why + "; raise " + BoundsToRaise(model, found);
  if (model.deviations == 0 && !found.depth_bound) return {};
  for (const Budget budget :
       {kCrashes, kDrops, kDuplicates, kIsolations, kReports, kFailures}) {
    if (IsUnused(budget, model, found) &&
        Assigns(request.set, Bounds()[static_cast<size_t>(budget)].name))
      return NeverHappened(budget, model) + "; raise " +
             BoundsToRaise(model, found);
  }
  return {};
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
  if (TermsMayCut(model) &&
      (!found.terms_lifted || !found.why_capped.empty())) {
    lines.push_back(
        fmt::format("elections ended at terms={}", NewTerms(model)));
  }
  if (!found.why_capped.empty()) {
    lines.push_back("the default caps stayed, because without them " +
                    found.why_capped);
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

}  // namespace

void LiftDefaultCaps(std::span<const std::string> set,
                     ExploreOptions& options) {
  if (Assigns(set, "states")) return;  // The count is one of the capped search.
  options.lifts_in_flight = !Assigns(set, "in_flight");
  options.lifts_terms = !Assigns(set, "terms");
}

std::optional<Model> WithLiftedCaps(Model model, const ExploreOptions& options,
                                    const Exploration& found) {
  constexpr uint64_t kNoCap = 1000;
  const bool was_cut = (options.lifts_in_flight && found.counts.beyond != 0) ||
                       (options.lifts_terms && TermsMayCut(model));
  if (!was_cut || model.deviations == 0 || found.end != Exploration::End::kAll)
    return std::nullopt;
  if (options.lifts_in_flight) model.in_flight += kNoCap;
  if (options.lifts_terms) model.terms += kNoCap;
  return model;
}

void RecordExploration(const Model& model, const ExploreRequest& request,
                       const Exploration& found, SearchRecord& record) {
  record.requested = request.set;
  record.coverage.Merge(found.coverage);
  record.violations = found.trace ? 1 : 0;
  for (std::string& line : RestrictionsOfBounds(model, found))
    record.restrictions.push_back(std::move(line));
  record.stopped = found.reason;
  if (found.end != Exploration::End::kAll || request.trusts_bounds) return;
  if (const std::string why = WhyVacuous(model, request, found); !why.empty())
    record.doubts.push_back(why);
}

std::vector<std::string> RestrictionsOfBackend(const SubjectSettings& settings,
                                               Capabilities can) {
  std::vector<std::string> lines = settings.without;
  for (std::string& line : lines) line.insert(0, "--without ");
  if (can.Has(Capability::kLibrary)) return lines;
  if (settings.black_box) {
    lines.emplace_back("only black-box invariants were checked");
  } else if (!can.Has(Capability::kLog)) {
    lines.emplace_back("no invariant of logs was checked");
  }
  if (!can.Has(Capability::kDisk)) {
    lines.emplace_back("crashes lose no write without the capability disk");
  }
  return lines;
}

}  // namespace harness
