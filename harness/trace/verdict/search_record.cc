#include "harness/trace/verdict/search_record.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>
#include <string_view>

#include "harness/action/check_properties.h"
#include "harness/flags/wrap.h"
#include "harness/world/printable.h"

namespace harness {
namespace {

// Breaks lines only between items, so that a search finds each of them.
std::string ListParagraph(std::string_view title,
                          const std::vector<std::string>& items, size_t width) {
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

std::string InputsParagraph(const MissingInputs& missing, size_t width) {
  std::map<std::string, std::vector<std::string>> by_need;
  for (const auto& [check, need] : missing) by_need[need].push_back(check);
  std::string text;
  for (const auto& [need, checks] : by_need) {
    const std::string line =
        fmt::format("{}: {}", fmt::join(checks, ", "), need);
    text += fmt::format("  {}\n", Wrapped(line, width, 4));
  }
  return text.empty() ? "" : "\nThese checks had no input, and need:\n" + text;
}

// Empty if the record earns a pass.
std::string WhyInconclusive(const SearchRecord& record) {
  if (!record.nondeterminism.empty())
    return "the code under test is not deterministic";
  if (!record.stopped.empty()) return record.stopped;
  if (!record.doubts.empty()) return record.doubts.front();
  std::string why;
  for (const auto& [request, reason] : record.ineffective) {
    why += fmt::format("{}{} cannot take effect: {}", why.empty() ? "" : "; ",
                       Printable(request), reason);
  }
  if (why.empty() && !record.is_replay && record.coverage.applied() == 0)
    return "the search applied no action";
  if (const uint64_t undecided = record.coverage.undecided();
      why.empty() && 2 * undecided > record.coverage.histories()) {
    return fmt::format(
        "most histories were undecided: {} of {}. Shorter runs (--steps) or "
        "fewer clients make them easier to check",
        undecided, std::max(undecided, record.coverage.histories()));
  }
  const auto& workload = record.coverage.workload();
  if (why.empty() && record.needs_varying_results && workload &&
      !workload->HasVaried()) {
    return "every command and every query always had the same result, so the "
           "search could not see the state. Check that the commands are valid, "
           "and add a `query` that shows the state. The option "
           "allow_constant_results (--allow-constant-results) waives this";
  }
  return why;
}

}  // namespace

SearchRecord BeginRecord(const Backend& backend, const Cluster& cluster,
                         std::span<const std::string> pinned) {
  const SubjectSettings& settings = cluster.settings;
  SearchRecord record;
  record.requested.assign(pinned.begin(), pinned.end());
  record.without = settings.without;
  record.tests_a_state_machine = backend.TestsAStateMachine();
  record.doubts = backend.Doubts();
  record.coverage.Add({.ignored = Unreported(settings)});
  const NoEffect ineffective = backend.IneffectiveSettings(cluster);
  for (const std::string& one : pinned) {
    const auto found = ineffective.find(one.substr(0, one.find('=')));
    if (found != ineffective.end()) record.ineffective[one] = found->second;
  }
  for (const std::string& name : settings.with) {
    if (std::ranges::count(backend.Unchecked(settings), name) != 0)
      record.ineffective["--with " + name] = "that invariant is switched off";
  }
  return record;
}

// A setting that works with some draws of the others was merely missed.
SearchRecord BeginRecord(const Backend& backend,
                         const SubjectSettings& settings,
                         std::span<const std::string> pinned) {
  constexpr int kDraws = 500;
  Random random(1);
  const auto draw = [&] {
    return BeginRecord(
        backend,
        backend.Draw(settings, pinned, random).value_or(Cluster{{}, settings}),
        pinned);
  };
  SearchRecord record = draw();
  for (int i = 0; i < kDraws && !record.ineffective.empty(); ++i) {
    const NoEffect other = draw().ineffective;
    std::erase_if(record.ineffective,
                  [&](const auto& one) { return !other.contains(one.first); });
  }
  return record;
}

SearchVerdict Judge(const SearchRecord& record) {
  const CoverageTally& coverage = record.coverage;
  SearchVerdict verdict;
  verdict.goals = coverage.Applicable();
  verdict.not_reached = coverage.NotReached();
  verdict.own_goals = coverage.user_goals().size();
  verdict.lists_only_own_goals = record.tests_a_state_machine;
  // Violations may have ended every run before any input came.
  if (record.violations == 0 || record.violations < coverage.runs_with_inputs())
    verdict.missing_inputs = coverage.missing_inputs();
  std::set<std::string> ignored = coverage.ignored();
  for (const auto& one : verdict.missing_inputs) ignored.insert(one.first);
  verdict.ignored.assign(ignored.begin(), ignored.end());
  verdict.without = record.without;
  verdict.restrictions = record.restrictions;
  if (coverage.undecided() != 0) {
    verdict.restrictions.push_back(fmt::format(
        "{} linearizability checks were undecided within their budget",
        coverage.undecided()));
  }
  if (record.violations != 0 || !record.unmet.empty()) {
    verdict.kind = SearchVerdict::Kind::kFailed;
    verdict.exit_code = 1;
    return verdict;
  }
  verdict.reason = WhyInconclusive(record);
  if (!record.nondeterminism.empty()) verdict.exit_code = 2;  // Bad input.
  if (verdict.reason.empty()) {
    verdict.kind = SearchVerdict::Kind::kPassed;
    verdict.exit_code = 0;
  }
  return verdict;
}

std::string OmissionsText(const SearchVerdict& verdict, size_t width) {
  std::vector<std::string> missed = verdict.not_reached;
  std::erase_if(missed, [&verdict](const std::string& goal) {
    return verdict.lists_only_own_goals && !goal.starts_with(kUserGoalPrefix);
  });
  const size_t goals =
      verdict.lists_only_own_goals ? verdict.own_goals : verdict.goals;
  std::string text =
      ListParagraph(fmt::format("Coverage goals not reached ({} of {})",
                                missed.size(), goals),
                    missed, width) +
      ListParagraph("Ignored or not checked", verdict.ignored, width) +
      InputsParagraph(verdict.missing_inputs, width);
  if (!verdict.without.empty())
    text +=
        fmt::format("\nSwitched off: {}\n", fmt::join(verdict.without, ", "));
  if (!verdict.restrictions.empty())
    text += fmt::format("\nRestrictions:\n  {}\n",
                        fmt::join(verdict.restrictions, "\n  "));
  return text;
}

}  // namespace harness
