#include "harness/run/campaign_report.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>
#include <string_view>

#include "harness/flags/plural.h"
#include "harness/flags/terminal.h"
#include "harness/flags/wrap.h"
#include "harness/run/discovery.h"
#include "harness/run/expected.h"
#include "harness/strategy/pct.h"
#include "harness/trace/fault_model.h"
#include "invariants/subject_invariants.h"
#include "raft/base/version.h"

namespace harness {
namespace {

using invariants::Milestone;

// What the absence of a violation is worth under pct.
struct Guarantee {
  uint64_t agents = 0;  // Links and nodes, at most.
  uint64_t steps = 0;
  uint64_t depth = 0;
  // Chances at least that a bug of this depth shows.
  double in_a_run = 0;
  double in_all = 0;
};

Guarantee GuaranteeOf(const CampaignReport& report) {
  const RunSpec& first = report.spec.first;
  Guarantee guarantee{.agents = PctAgents(report.result.largest),
                      .steps = first.steps,
                      .depth = first.depth.value_or(Pct::kDepth)};
  guarantee.in_a_run =
      PctGuarantee(guarantee.agents, guarantee.steps, guarantee.depth);
  // 1 - (1 - run)^runs, which would be 0 if it were written so.
  guarantee.in_all = -std::expm1(static_cast<double>(report.result.runs) *
                                 std::log1p(-guarantee.in_a_run));
  return guarantee;
}

std::string TextOf(const Guarantee& guarantee, uint64_t runs) {
  return fmt::format(
      "PCT with at most {} links and nodes, {} steps and depth {}:\n"
      "  a bug that needs at most {} ordering constraints is found with a "
      "probability\n"
      "  of at least {:.2g} per run, and {:.2g} over {}\n",
      guarantee.agents, guarantee.steps, guarantee.depth, guarantee.depth,
      guarantee.in_a_run, guarantee.in_all, Plural(runs, "run"));
}

double Rate(uint64_t actions, double seconds) {
  return static_cast<double>(actions) / std::max(seconds, 1e-3);
}

uint64_t LastSeed(const CampaignReport& report) {
  const CampaignResult& result = report.result;
  return report.spec.first.seed +
         std::max({result.runs, result.seeds_of_calls, uint64_t{1}}) - 1;
}

std::string Seeds(const CampaignReport& report) {
  const uint64_t first = report.spec.first.seed;
  if (first == LastSeed(report)) return fmt::format("seed {}", first);
  return fmt::format("seeds {} to {}", first, LastSeed(report));
}

constexpr std::string_view kWhatActionsAre =
    "An action is one simulated event, such as a message delivery, a clock "
    "tick, a client request or a crash.";

std::string_view LevelOf(const Fallen& fallen) {
  return invariants::Name(
      invariants::ReportedLevel(fallen.violation.invariant));
}

// Who ran what, and how fast.
std::string Work(const CampaignReport& report) {
  const CampaignResult& result = report.result;
  std::string text =
      fmt::format("raftproof {}{}{}: run {}\n", raft::kVersion,
                  report.commit.empty() ? "" : " of ", report.commit,
                  report.options);
  const bool has_clusters = result.runs != 0 || result.calls.runs == 0;
  if (has_clusters) {
    text += fmt::format(
        "{}\n\n{} actions in {:.1f} s, {:.0f} per second; {}, {}\n",
        Wrapped(kWhatActionsAre, TerminalWidth()), result.actions,
        result.seconds, Rate(result.actions, result.seconds),
        Plural(result.runs, "run"), Seeds(report));
  }
  for (const auto& [strategy, spent] : result.by_strategy) {
    text += fmt::format("  {:<8} {:>14} {:>13} actions {:>10.0f}/s\n",
                        strategy, Plural(spent.runs, "run"), spent.actions,
                        Rate(spent.actions, spent.seconds));
  }
  if (result.calls.runs != 0) {
    text += fmt::format("{} of the state machine alone in {:.1f} s; {}, {}\n",
                        Plural(result.calls.actions, "call"),
                        result.calls.seconds, Plural(result.calls.runs, "run"),
                        Seeds(report));
  }
  if (result.variations != 0) {
    text += fmt::format("{} varied a recipe\n", Plural(result.variations, "run"));
  }
  if (const auto& subject = report.subject) {
    text +=
        fmt::format("subject {}: {}, {} process{}\n", subject->name,
                    Plural(subject->requests, "request"), subject->processes,
                    subject->processes == 1 ? "" : "es");
  }
  if (result.stopped_by_hangs)
    text += fmt::format("{}: {}\n", Bad("STOPPED"), kStoppedByHangs);
  if (result.interrupted) {
    text += Bad("INTERRUPTED") +
            ": stopped before the requested runs were finished\n";
  }
  return text;
}

std::string Counters(const CampaignReport& report) {
  const CampaignResult& result = report.result;
  std::string text;
  const auto count = [&text](std::string_view name, uint64_t value) {
    if (value != 0) text += fmt::format("  {:<44} {}\n", name, value);
  };
  count("actions that could not happen", result.no_ops);
  count("entries committed", result.committed);
  for (size_t i = 0; i < invariants::kMilestones; ++i) {
    const auto milestone = static_cast<Milestone>(i);
    count(invariants::Name(milestone), result.milestones.Count(milestone));
  }
  count("histories undecided", result.record.coverage.undecided());
  return text;
}

std::string Summary(const CampaignReport& report) {
  const auto count = [&report](Milestone milestone) {
    return report.result.milestones.Count(milestone);
  };
  // A subject need not report its commit index.
  const uint64_t committed = report.result.committed;
  return fmt::format(
      "{} elections, {}{} writes, {} reads, {} crashes\n",
      count(Milestone::kLeaderElected),
      report.subject && committed == 0
          ? ""
          : fmt::format("{} entries committed, ", committed),
      count(Milestone::kWriteAcknowledged), count(Milestone::kReadAnswered),
      count(Milestone::kCrashed));
}

// Many implementations were never meant to run alone.
bool IsOfALoneSubject(const CampaignReport& report, const Fallen& fallen) {
  return report.subject && fallen.trace.setup.total() == 1;
}

// The message is that of the first run with this violation.
std::string WhatFell(const CampaignReport& report, const Fallen& fallen) {
  constexpr size_t kIndent = 4;
  return fmt::format(
      "  {}{} in {}{}{}\n{:{}}{}\n", fallen.violation.invariant,
      fallen.trace.subject ? fmt::format(" ({})", LevelOf(fallen)) : "",
      Plural(fallen.times, "run"),
      IsOfALoneSubject(report, fallen) ? ", shown in a cluster of one node" : "",
      InsideAtlas(JudgedSetup(fallen.trace.setup, fallen.violation.invariant))
          ? ""
          : kBeyondAtlas,
      "", kIndent,
      Wrapped(
          fmt::format("seed {}: {}", fallen.seed, fallen.violation.evidence),
          TerminalWidth(), kIndent));
}

std::string Fell(const CampaignReport& report) {
  const uint64_t count = report.result.violations;
  std::string text = Bad(Plural(count, "violation")) + "\n";
  for (size_t i = 0; i < report.result.fallen.size(); ++i) {
    const Fallen& fallen = report.result.fallen[i];
    text += WhatFell(report, fallen);
    text += fmt::format("    signature: {}\n", fallen.signature);
    if (!fallen.transcript.empty()) {
      text += fmt::format("    not reproducible; transcript: {}\n",
                          TranscriptPathOf(report.folder, fallen));
    } else if (report.subject) {
      text +=
          fmt::format("    shortest run: {}\n", PathOf(report.folder, fallen));
    }
    if (i >= report.shortened.size()) continue;
    const Shortened& shortened = report.shortened[i];
    if (shortened.kept.trace.empty()) continue;
    text += fmt::format(
        "    minimized from {} to {}{}: {}\n"
        "    explanation: {}\n",
        fallen.trace.actions.size(), Plural(shortened.actions, "action"),
        Caveat(shortened.kept.end), shortened.kept.trace, shortened.kept.story);
    if (shortened.kept.stands_in)
      text += fmt::format("    {}\n", Wrapped(kStandInNote, TerminalWidth(), 4));
  }
  return text;
}

// Empty if all runs were inside the fault model.
std::string FaultModelParagraph(const CampaignResult& result) {
  const uint64_t outside = result.runs_outside_fault_model;
  if (outside == 0) return "";
  std::string text =
      fmt::format("{} of {} {} outside the fault model.", outside,
                  Plural(result.runs, "run"), outside == 1 ? "was" : "were");
  for (const std::string_view reason : result.outside_fault_model) {
    text += fmt::format(" {}", reason);
  }
  return "\n" + Wrapped(text, TerminalWidth()) + "\n";
}

std::string Verdict(const CampaignReport& report) {
  std::string text;
  for (const Milestone milestone : report.result.missing) {
    text += fmt::format("{} in enough eligible runs: {}\n",
                        Bad("COVERAGE GOAL NEVER REACHED"),
                        invariants::Name(milestone));
  }
  if (!report.result.record.nondeterminism.empty()) {
    text += fmt::format("{}: {}\n", Bad("THE SUBJECT IS NOT DETERMINISTIC"),
                        report.result.record.nondeterminism);
  }
  if (report.result.violations != 0) return text + Fell(report);
  return text + VerdictLine(Judge(report.result.record));
}

nlohmann::json JsonOf(const Fallen& fallen, const std::string& folder) {
  return {{"invariant", fallen.violation.invariant},
          {"evidence", fallen.violation.evidence},
          {"signature", fallen.signature},
          {"times", fallen.times},
          {"times_in_calls", fallen.times_in_calls},
          {"outside_fault_model",
           OutsideFaultModel(
               JudgedSetup(fallen.trace.setup, fallen.violation.invariant))},
          {"strategy", fallen.trace.strategy},
          {"seed", fallen.seed},
          {"trace", PathOf(folder, fallen)},
          {"replays", fallen.trace.violation.has_value()},
          {"runs", fallen.runs_to_find},
          {"actions", fallen.actions_to_find},
          {"seconds", fallen.seconds_to_find}};
}

nlohmann::json JsonOf(const Guarantee& guarantee) {
  return {{"agents", guarantee.agents},
          {"steps", guarantee.steps},
          {"depth", guarantee.depth},
          {"chance_in_a_run", guarantee.in_a_run},
          {"chance_in_all", guarantee.in_all}};
}

nlohmann::json ViolationsOf(const CampaignReport& report) {
  auto violations = nlohmann::json::array();
  for (size_t i = 0; i < report.result.fallen.size(); ++i) {
    const Fallen& fallen = report.result.fallen[i];
    violations.push_back(JsonOf(fallen, report.folder));
    if (fallen.parent) violations.back()["vary"] = ToText(*fallen.parent);
    if (report.subject) violations.back()["level"] = LevelOf(fallen);
    if (IsOfALoneSubject(report, fallen)) violations.back()["one_node"] = true;
    if (!fallen.transcript.empty()) {
      violations.back()["transcript"] = TranscriptPathOf(report.folder, fallen);
    }
    if (i >= report.shortened.size()) continue;
    const Shortened& shortened = report.shortened[i];
    if (shortened.kept.trace.empty()) continue;
    violations.back()["minimized"] = {{"actions", shortened.actions},
                                      {"trace", shortened.kept.trace},
                                      {"story", shortened.kept.story}};
    violations.back()["minimized"]["stands_in"] = shortened.kept.stands_in;
    violations.back()["minimized"]["minimal"] =
        shortened.kept.end == MinimizationEnd::kComplete;
  }
  return violations;
}

// Features by their numbers in hexadecimal digits.
nlohmann::json JsonOf(const Discovery& discovery) {
  nlohmann::json seeds = nlohmann::json::object();
  for (const auto& [feature, lowest] : discovery.seeds()) {
    seeds[fmt::format("{:x}", feature)] = lowest;
  }
  return {{"runs", discovery.runs()}, {"seeds", seeds}};
}

// Campaigns in many parts add up `actions`, and fail if the sum is `enough` for
// a goal that no part has reached. So a goal that applied without being required
// has 1 action, unless no goal is required.
void AddGoals(const CampaignReport& report, nlohmann::json& json) {
  const CampaignResult& result = report.result;
  for (size_t i = 0; i < invariants::kMilestones; ++i) {
    const auto milestone = static_cast<Milestone>(i);
    const std::string name(invariants::Name(milestone));
    uint64_t actions = result.record.coverage.ActionsOf(milestone);
    if (actions != 0 && report.spec.requires_goals) {
      actions = std::max<uint64_t>(result.expected.ActionsOf(milestone), 1);
    }
    json["milestones"][name] = result.milestones.Count(milestone);
    json["could_reach"][name] = {{"actions", actions},
                                 {"enough", ActionsFor(milestone)}};
    const Expected::Share& share = result.expected.ShareOf(milestone);
    if (report.counters && share.runs != 0) {
      json["shares"][name] = {{"runs", share.runs}, {"reached", share.reached}};
    }
  }
  for (const auto& [name, count] : result.record.coverage.user_goals()) {
    json["milestones"][name] = count;
    json["could_reach"][name] = {{"actions", result.actions}, {"enough", 0}};
  }
  json["never_reached"] = nlohmann::json::array();
  for (const Milestone milestone : result.missing) {
    json["never_reached"].push_back(std::string(invariants::Name(milestone)));
  }
  for (const auto& row : result.record.coverage.Distributions()) {
    json["measured"][row.name] = {{"count", row.count},
                                  {"sum", row.sum},
                                  {"median", row.median},
                                  {"p99", row.p99},
                                  {"max", row.max}};
  }
}

void AddSubject(const SubjectStats& subject, const CampaignResult& result,
                nlohmann::json& json) {
  json["subject"] = subject.name;
  json["subject_stats"] = {
      {"requests", subject.requests},
      {"processes", subject.processes},
      {"harness_cpu_seconds", subject.harness_cpu_seconds},
      {"subject_cpu_seconds", subject.subject_cpu_seconds}};
  json["nondeterminism"] = nullptr;
  if (!result.record.nondeterminism.empty())
    json["nondeterminism"] = result.record.nondeterminism;
  json["stopped"] = nullptr;
  if (result.stopped_by_hangs) json["stopped"] = kStoppedByHangs;
}

}  // namespace

std::string VerdictLine(const SearchVerdict& verdict) {
  if (verdict.reason.empty()) return Good("no violation") + "\n";
  return Bad("inconclusive") + ": no violation, but " + verdict.reason + "\n";
}

std::string TranscriptPathOf(const std::string& folder, const Fallen& fallen) {
  return fmt::format("{}/{}-{}.transcript.txt", folder,
                     fallen.violation.invariant, fallen.seed);
}

std::string PathOf(const std::string& folder, const Fallen& fallen) {
  return fmt::format("{}/{}-{}{}.textproto", folder, fallen.violation.invariant,
                     IsCallsOnly(fallen.trace) ? "calls-" : "", fallen.seed);
}

std::string TextOf(const CampaignReport& report) {
  const bool verdict_first =
      report.opens_with_violations && report.result.violations != 0;
  SearchVerdict verdict = Judge(report.result.record);
  verdict.lists_only_own_goals &= !report.counters;
  std::string text = (verdict_first ? Verdict(report) + "\n" : "") +
                     Work(report) +
                     (verdict.lists_only_own_goals ? "" : Summary(report));
  if (report.counters) {
    text += "\n" + Counters(report) +
            "`raftproof explain NAME` describes a counter.\n";
  }
  if (report.spec.first.strategy == "pct") {
    text += TextOf(GuaranteeOf(report), report.result.runs);
  }
  text += MeasurementsText(report.result.record.coverage) +
          OmissionsText(verdict, TerminalWidth());
  if (!verdict_first) text += "\n" + Verdict(report);
  return text + FaultModelParagraph(report.result);
}

nlohmann::json JsonOf(const CampaignReport& report) {
  const CampaignResult& result = report.result;
  nlohmann::json json;
  json["version"] = raft::kVersion;
  json["commit"] = nullptr;
  if (!report.commit.empty()) json["commit"] = report.commit;
  json["options"] = report.options;
  json["first_seed"] = report.spec.first.seed;
  json["last_seed"] = LastSeed(report);
  json["runs"] = result.runs;
  json["actions"] = result.actions;
  json["variations"] = result.variations;
  if (result.calls.runs != 0) {
    json["calls"] = {{"runs", result.calls.runs},
                     {"actions", result.calls.actions},
                     {"seconds", result.calls.seconds}};
  }
  json["no_ops"] = result.no_ops;
  json["committed"] = result.committed;
  json["seconds"] = result.seconds;
  json["interrupted"] = result.interrupted;
  json["runs_outside_fault_model"] = result.runs_outside_fault_model;
  json["outside_fault_model"] = result.outside_fault_model;
  json["violation_count"] = result.violations;
  json["violations"] = ViolationsOf(report);
  json["strategies"] = nlohmann::json::object();
  for (const auto& [strategy, spent] : result.by_strategy) {
    json["strategies"][std::string(strategy)] = {{"runs", spent.runs},
                                                 {"actions", spent.actions},
                                                 {"seconds", spent.seconds}};
  }
  AddGoals(report, json);
  if (report.spec.first.strategy == "pct") {
    json["guarantee"] = JsonOf(GuaranteeOf(report));
  }
  if (report.spec.first.looks) json["discovery"] = JsonOf(result.discovery);
  if (report.subject) AddSubject(*report.subject, result, json);
  return json;
}

}  // namespace harness
