#include "harness/explore/report_command.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <string_view>
#include <utility>

#include "harness/explore/start/start.h"
#include "harness/explore/state_set.h"
#include "harness/flags/terminal.h"
#include "harness/trace/fault_model.h"

namespace harness::explore_report {
namespace {

double PerSecond(uint64_t count, double seconds) {
  return static_cast<double>(count) / std::max(seconds, 1e-3);
}

double Factor(double with, double without) {
  return with / std::max(without, 1.0);
}

// How much there may be still to do; empty if nothing is known about that.
std::string Expected(const ExploreCounts& counts) {
  if (!counts.expected) return "";
  const auto states = static_cast<double>(counts.states);
  const double left = std::max(*counts.expected - states, 0.0);
  return fmt::format("  estimate: {:.2g} states in total, {:.0f} s left",
                     std::max(*counts.expected, states),
                     left * counts.seconds / std::max(states, 1.0));
}

std::string Verdict(const Exploration& found) {
  switch (found.end) {
    case Exploration::End::kAll:
      return Good(
          found.depth_bound
              ? "no violation: all states up to the depth limit were explored"
              : "no violation: all states were explored");
    case Exploration::End::kFell:
      return fmt::format("{}: {}",
                         Bad(found.trace->violation->invariant + " violated"),
                         found.trace->violation->evidence);
    case Exploration::End::kUndecided:
      break;
  }
  return "undecided: " + found.reason;
}

}  // namespace

// On a terminal one line that changes, elsewhere a line now and then.
void ShowProgress(const ExploreCounts& counts, double& shown_at) {
  const bool terminal = isatty(STDERR_FILENO) != 0;
  if (counts.seconds - shown_at < (terminal ? 0.5 : 10)) return;
  shown_at = counts.seconds;
  const std::string level =
      counts.level == 0
          ? ""
          : fmt::format("  {} of {} expanded at this depth",
                        counts.level - counts.waiting, counts.level);
  ShowProgressLine(fmt::format(
      "{:.0f} s  {} states  depth {}{}  {:.0f} states/s{}", counts.seconds,
      counts.states, counts.depth, level,
      PerSecond(counts.states, counts.seconds), Expected(counts)));
}

bool SuggestStateHash(const Model& model, double seconds) {
  constexpr double kSlowSeconds = 10;
  const ReplyMemo* const memo = MemoOf(model);
  if (seconds < kSlowSeconds || memo == nullptr || memo->counts().hashed != 0)
    return false;
  fmt::print(stderr,
             "{}raftproof explore: the subject reports no `state_hash`; with "
             "one, equal states merge "
             "and the search is much smaller "
             "(docs/subject-protocol.md#state-hashes)\n",
             isatty(STDERR_FILENO) != 0 ? "\n" : "");
  return true;
}

void ShowReport(const Model& model, const Exploration& found) {
  const ExploreCounts& c = found.counts;
  const auto states = static_cast<double>(c.states);
  fmt::print("{}\n", Verdict(found));
  if (model.start && !model.start->trace.actions.empty()) {
    fmt::print("{:<34} after action {}\n", "starting state",
               model.start->trace.actions.size());
  }
  fmt::print("{:<34} {}\n", "distinct states", c.states);
  fmt::print("{:<34} {}, {} states left to expand\n", "transitions",
             c.transitions, c.waiting);
  fmt::print("{:<34} {}\n", model.deviations != 0 ? "deviations" : "depth",
             c.depth);
  fmt::print("{:<34} {}\n", "transitions over the in_flight cap", c.beyond);
  fmt::print("{:<34} {:.0f} states/s, {:.0f} transitions/s, {:.1f} s\n",
             "speed", PerSecond(c.states, c.seconds),
             PerSecond(c.transitions, c.seconds), c.seconds);
  fmt::print("{:<34} {:.1f} % of the transitions; the rest were cached\n",
             "executed by the library",
             100 * Factor(static_cast<double>(c.applied),
                          static_cast<double>(c.transitions)));
  fmt::print("{:<34} {:.0f}\n", "bytes per state",
             Factor(static_cast<double>(c.bytes), states));
  fmt::print("{:<34} {:.2f}x by node ids, {:.2f}x by client ids\n",
             "symmetry reduction",
             Factor(static_cast<double>(c.with_node_names), states),
             Factor(c.with_all_names, static_cast<double>(c.with_node_names)));
  fmt::print("{:<34} {:.2f}x fewer transitions\n", "partial-order reduction",
             Factor(static_cast<double>(c.transitions),
                    static_cast<double>(c.transitions - c.skipped)));
  fmt::print("{:<34} {:.1e}\n", "fingerprint collision probability",
             ChanceOfCollision(c.states));
  if (const ReplyMemo* memo = MemoOf(model)) {
    const ReplyMemo::Counts of = memo->counts();
    fmt::print("{:<34} {}, {} identified by a state hash\n",
               "states of the subject's nodes", of.states, of.hashed);
    fmt::print("{:<34} {}, {} repeated with the same reply\n",
               "requests to the subject", of.requests, of.compared);
  }
  if (model.settle != 0) {
    fmt::print("{:<34} passed from {} states (one in {} sampled)\n", "liveness",
               c.settled, model.settle);
  }
  fmt::print("{:<34} {}\n", "terms with a new leader", found.elections);
  fmt::print("{:<34} {}\n", "most commits in a schedule", found.commits);
  std::string_view title = "coverage goals reached";
  for (size_t i = 0; i < invariants::kMilestones; ++i) {
    const auto milestone = static_cast<invariants::Milestone>(i);
    if (found.milestones.Count(milestone) == 0) continue;
    fmt::print("{:<34} {}\n", std::exchange(title, ""),
               invariants::Name(milestone));
  }
}

Setup SetupForFaultModel(const Model& model, const Exploration& found) {
  return found.trace ? JudgedSetup(found.trace->setup,
                                   found.trace->violation->invariant)
                     : JudgedSetup(model.setup, "");
}

nlohmann::json JsonOf(const Model& model, const Exploration& found,
              const std::string& trace,
              const std::vector<std::string>& missed_goals) {
  const ExploreCounts& c = found.counts;
  nlohmann::json report = {
      {"reason", found.reason},
      {"depth_bound", found.depth_bound},
      {"states", c.states},
      {"semantics", kCountSemantics},
      {"waiting", c.waiting},
      {"transitions", c.transitions},
      {"applied", c.applied},
      {"skipped", c.skipped},
      {"beyond", c.beyond},
      {"settled", c.settled},
      {"depth", c.depth},
      {"states_with_node_names", c.with_node_names},
      {"states_with_all_names", c.with_all_names},
      {"bytes", c.bytes},
      {"seconds", c.seconds},
      {"elections", found.elections},
      {"commits", found.commits},
      {"missed_goals", missed_goals},
      {"levels", found.levels}};
  if (found.trace) {
    report["violation"] = {{"invariant", found.trace->violation->invariant},
                           {"evidence", found.trace->violation->evidence},
                           {"signature", SignatureOf(*found.trace->violation)}};
    report["actions"] = found.trace->actions.size();
    report["trace"] = trace;
  }
  report["outside_fault_model"] =
      OutsideFaultModel(SetupForFaultModel(model, found));
  report["milestones"] = nlohmann::json::array();
  for (size_t i = 0; i < invariants::kMilestones; ++i) {
    const auto milestone = static_cast<invariants::Milestone>(i);
    if (found.milestones.Count(milestone) == 0) continue;
    report["milestones"].push_back(std::string(invariants::Name(milestone)));
  }
  if (model.start) report["from_step"] = model.start->trace.actions.size();
  if (const ReplyMemo* memo = MemoOf(model)) {
    const ReplyMemo::Counts of = memo->counts();
    report["subject"] = {{"name", model.start->trace.backend->info().name},
                         {"node_states", of.states},
                         {"hashed", of.hashed},
                         {"requests", of.requests},
                         {"compared", of.compared}};
  }
  return report;
}

void ShowStarts(const DrawnSearches& drawn) {
  fmt::print("{:<34} {} near {} goals, {} searched completely\n",
             "starting states", drawn.seeds, drawn.starts_by_goal.size(),
             drawn.complete);
  fmt::print("{:<34} {}{}\n", "actions of random runs", drawn.run_actions,
             drawn.violation_in_run ? "; the last run has the violation" : "");
}

nlohmann::json JsonOf(const DrawnSearches& drawn) {
  return {{"seeds", drawn.seeds},
          {"complete", drawn.complete},
          {"run_actions", drawn.run_actions},
          {"violation_in_run", drawn.violation_in_run},
          {"starts_by_goal", drawn.starts_by_goal}};
}

}  // namespace harness::explore_report
