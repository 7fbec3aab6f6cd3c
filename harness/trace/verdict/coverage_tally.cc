#include "harness/trace/verdict/coverage_tally.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <numeric>
#include <string_view>

#include "harness/action/check_properties.h"
#include "harness/action/host.h"
#include "harness/action/host_parts.h"
#include "harness/flags/plural.h"
#include "invariants/goal_needs.h"
#include "invariants/subject_invariants.h"

namespace harness {

using invariants::Milestone;

namespace {

std::string RequestsText(std::string_view kind, const RequestCounts& requests) {
  const size_t distinct = requests.results.size();
  return fmt::format("  {}: {}, with {}{}\n", kind, requests.count,
                     distinct == RequestCounts::kDistinctMax ? "at least " : "",
                     Plural(distinct, "distinct result"));
}

std::string WorkloadText(const WorkloadCounts& counts) {
  return fmt::format(
      "\nThe state machine:\n{}{}  snapshots: {}, of up to {}\n  restores: "
      "{}\n",
      RequestsText("commands", counts.commands),
      RequestsText("queries", counts.queries), counts.snapshots,
      Plural(counts.largest.snapshot, "byte"), counts.restores);
}

}  // namespace

RunCoverage CoverageOf(const World& world) {
  const Record& record = world.record;
  RunCoverage coverage = {.mechanisms = HostOf(world).mechanisms(world),
                          .actions = record.actions,
                          .applied = record.actions - record.no_ops,
                          .histories = record.histories,
                          .undecided = record.undecided,
                          .reached = record.milestones,
                          .user_goals = UserGoals(world)};
  if (world.filter.Ignores("linearizability"))
    coverage.histories = coverage.undecided = 0;
  // An action that ends in a crash has tested nothing.
  if ((world.filter.ended() || world.crash) && coverage.applied != 0)
    --coverage.applied;
  for (const auto table :
       {invariants::All(), invariants::SubjectInvariants()}) {
    for (const invariants::Invariant& invariant : table) {
      if (invariant.level == invariants::Level::kProtocol &&
          world.filter.Ignores(invariant.name)) {
        coverage.ignored.emplace_back(invariant.name);
      }
    }
  }
  std::ranges::move(HostOf(world).unchecked(),
                    std::back_inserter(coverage.ignored));
  coverage.missing_inputs = HostOf(world).missing_inputs();
  if (const VirtualTimeHost* host = VirtualTimeOf(world)) {
    coverage.measurements = host->measurements();
  }
  if (const ReturnedResults* const results = ResultsOf(world))
    coverage.workload = results->counts;
  // Reads then go through the log, as commands.
  if (!world.can(Capability::kRead)) {
    coverage.ignored.emplace_back("reads_are_fresh");
  }
  // The liveness phase demands nothing of a cluster that loses disks.
  if (world.setup().reuse_ids != 0) coverage.ignored.emplace_back("progress");
  return coverage;
}

void CoverageTally::AddWorkload(const std::optional<WorkloadCounts>& counts) {
  if (!counts) return;
  if (!workload_) workload_.emplace();
  workload_->Add(*counts);
}

void CoverageTally::AddMissingInputs(
    const std::optional<MissingInputs>& missing) {
  if (!missing) return;
  if (!missing_inputs_) missing_inputs_ = missing;
  std::erase_if(*missing_inputs_,
                [&](const auto& one) { return !missing->contains(one.first); });
}

void CoverageTally::Add(const RunCoverage& run) {
  AddMissingInputs(run.missing_inputs);
  if (run.missing_inputs) ++runs_with_inputs_;
  AddWorkload(run.workload);
  applied_ += run.applied;
  histories_ += run.histories;
  undecided_ += run.undecided;
  const invariants::Milestones& reached = run.reached;
  reached_ += reached;
  for (const auto& [name, count] : run.user_goals) user_goals_[name] += count;
  for (const auto& [name, value] : run.measurements) {
    measured_[name].push_back(value);
  }
  for (size_t i = 0; i < actions_.size(); ++i) {
    const auto goal = static_cast<Milestone>(i);
    // A subject may have mechanisms that its hello cannot declare.
    if (invariants::Applies(goal, run.mechanisms) || reached.Count(goal) != 0) {
      actions_[i] += run.actions;
    }
  }
  ignored_.insert(run.ignored.begin(), run.ignored.end());
  // An ignored violation, such as a panic, may end its run early.
  if (run.skipped_liveness && !ignored_.contains("progress")) {
    ignored_.emplace("progress (in some runs)");
  }
}

void CoverageTally::Merge(const CoverageTally& other) {
  AddWorkload(other.workload_);
  AddMissingInputs(other.missing_inputs_);
  runs_with_inputs_ += other.runs_with_inputs_;
  applied_ += other.applied_;
  histories_ += other.histories_;
  undecided_ += other.undecided_;
  reached_ += other.reached_;
  for (size_t i = 0; i < actions_.size(); ++i) actions_[i] += other.actions_[i];
  for (const auto& [name, count] : other.user_goals_)
    user_goals_[name] += count;
  for (const auto& [name, values] : other.measured_)
    std::ranges::copy(values, std::back_inserter(measured_[name]));
  ignored_.insert(other.ignored_.begin(), other.ignored_.end());
}

std::vector<std::string> CoverageTally::Goals(bool reached) const {
  std::vector<std::string> names;
  for (const auto& [name, count] : user_goals_) {
    if ((count != 0) == reached) names.push_back(name);
  }
  for (size_t i = 0; i < actions_.size(); ++i) {
    const auto goal = static_cast<Milestone>(i);
    if (actions_[i] != 0 && (reached_.Count(goal) != 0) == reached) {
      names.emplace_back(invariants::Name(goal));
    }
  }
  return names;
}

std::vector<CoverageTally::Distribution> CoverageTally::Distributions() const {
  std::vector<Distribution> all;
  for (auto [name, values] : measured_) {
    std::ranges::sort(values);
    all.push_back({.name = name,
                   .count = values.size(),
                   .sum = std::reduce(values.begin(), values.end()),
                   .median = values[values.size() / 2],
                   .p99 = values[values.size() * 99 / 100],
                   .max = values.back()});
  }
  return all;
}

size_t CoverageTally::Applicable() const {
  return user_goals_.size() + actions_.size() -
         static_cast<size_t>(std::ranges::count(actions_, 0));
}

std::string MeasurementsText(const CoverageTally& tally) {
  constexpr std::string_view kRow = "{:<44}{:>7}{:>9}{:>9}{:>9}\n";
  std::string table;
  for (const auto& row : tally.Distributions()) {
    if (table.empty()) {
      table = "\n" + fmt::format(kRow, "Measured", "count", "median", "99%",
                                 "largest");
    }
    table += fmt::format(kRow, "  " + row.name, row.count, row.median, row.p99,
                         row.max);
  }
  for (const auto& [name, count] : tally.user_goals()) {
    table +=
        fmt::format("{}{}: {}\n", table.empty() ? "\n" : "", name,
                    count == 0 ? "never true"
                               : fmt::format("true after {} actions", count));
  }
  const auto& workload = tally.workload();
  return (workload ? WorkloadText(*workload) : "") + table;
}

}  // namespace harness
