#include "harness/run/coverage_tally.h"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>
#include <string_view>

#include "harness/world/printable.h"
#include "invariants/goal_needs.h"

namespace harness {
namespace {

using invariants::Milestone;

// Breaks lines only between items, so that a search finds each of them.
template <typename Items>
std::string ListParagraph(std::string_view title, const Items& items,
                          size_t width) {
  if (items.empty()) return "";
  std::string text = fmt::format("\n{}:", title);
  size_t column = width;
  size_t left = items.size();
  for (const std::string& item : items) {
    const std::string shown =
        Printable(item, SIZE_MAX) + (--left == 0 ? "\n" : ",");
    if (column + 1 + shown.size() > width) {
      text += "\n ";
      column = 1;
    }
    text += " " + shown;
    column += 1 + shown.size();
  }
  return text;
}

}  // namespace

void CoverageTally::Add(const RunResult& run) {
  const invariants::Milestones& reached = run.record.milestones;
  reached_ += reached;
  for (const auto& [name, count] : run.user_goals) user_goals_[name] += count;
  for (const auto& [name, value] : run.coverage.measurements) {
    measured_[name].push_back(value);
  }
  for (size_t i = 0; i < actions_.size(); ++i) {
    const auto goal = static_cast<Milestone>(i);
    // A subject may have mechanisms that its hello cannot declare.
    if (invariants::Applies(goal, run.coverage.mechanisms) ||
        reached.Count(goal) != 0) {
      actions_[i] += run.record.actions;
    }
  }
  ignored_.insert(run.coverage.ignored.begin(), run.coverage.ignored.end());
  // An ignored violation, such as a panic, may end its run early.
  if (!run.violation && !run.cut_short && !ignored_.contains("progress") &&
      reached.Count(Milestone::kSettled) == 0) {
    ignored_.emplace("progress (in some runs)");
  }
}

std::vector<std::string> CoverageTally::NotReached() const {
  std::vector<std::string> names;
  for (const auto& [name, count] : user_goals_) {
    if (count == 0) names.push_back(name);
  }
  for (size_t i = 0; i < actions_.size(); ++i) {
    const auto goal = static_cast<Milestone>(i);
    if (actions_[i] != 0 && reached_.Count(goal) == 0) {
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

std::string TextOf(const CoverageTally& tally, size_t width) {
  const std::vector<std::string> names = tally.NotReached();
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
    table += fmt::format("{}{}: true after {} actions\n",
                         table.empty() ? "\n" : "", name, count);
  }
  return table +
         ListParagraph(fmt::format("Coverage goals not reached ({} of {})",
                                   names.size(), tally.Applicable()),
                       names, width) +
         ListParagraph("Ignored or not checked", tally.ignored(), width);
}

}  // namespace harness
