#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "harness/flags/called.h"
#include "harness/flags/given.h"
#include "harness/flags/help.h"
#include "harness/flags/shell_word.h"
#include "harness/flags/terminal.h"
#include "harness/flags/wrap.h"
#include "harness/run/commands.h"
#include "harness/run/inspection.h"
#include "harness/run/subject_search.h"
#include "harness/run/trace_facts_command.h"
#include "harness/run/watched_trace.h"
#include "harness/trace/backend_flags_command.h"
#include "harness/trace/fault_model.h"
#include "harness/trace/regression.h"
#include "harness/trace/replay.h"
#include "harness/trace/trace.h"
#include "harness/trace/verdict/record_json_command.h"
#include "harness/world/printable.h"
#include "invariants/subject_invariants.h"

namespace harness {
namespace replay_command {
namespace {

// Exit codes.
constexpr int kSilent = 0;
constexpr int kFalls = 1;
constexpr int kOtherwise = 3;

struct Options : InspectionOptions {
  std::string path;
  bool ignore_fingerprints = false;
  bool regression = false;
  bool accept = false;
  RegressionOptions test;
  std::string out;  // The folder for the traces of its findings.
  bool json = false;
  bool facts = false;
  std::string strip;  // Files to write.
  std::string keep;
  std::string command;  // The command line, for a crash report.
  BackendFlags subject;
};

// How many fingerprints were compared and found equal.
uint64_t Agreed(const Trace& trace, const ReplayResult& result) {
  if (result.differs_at != 0) return result.differs_at - 1;
  return std::min<uint64_t>(result.actions, ComparableActions(trace));
}

// Reports what a change of the code has done to the recorded violation.
void ShowChange(const Options& options, Trace trace,
                const ReplayResult& result) {
  if (!trace.violation || (result.violation && result.differs_at == 0)) return;
  const std::string recorded = Printable(trace.violation->invariant);
  if (LacksRecordedCheck(trace)) {
    fmt::print(
        "\nThis program does not have the violated property, and did not check "
        "it.\n");
    return;
  }
  const bool compared = ComparesFingerprints(trace);
  trace.fingerprints.clear();
  // A replay of the core ends at its first difference.
  const bool ended_early =
      result.differs_at != 0 && trace.backend->can(Capability::kValues);
  const auto found = ended_early ? Replay(trace).violation : result.violation;
  std::string text = "The recorded violation of " + recorded;
  if (!found) {
    text += " is gone.";
  } else if (found->invariant == recorded) {
    text += " still occurs.";
  } else {
    text += fmt::format(" is replaced by one of {}.", found->invariant);
  }
  if (result.differs_at != 0) {
    text += fmt::format(
        " The run first differs from the recorded one at action {}. That is "
        "expected if the code has changed; otherwise the code is not "
        "deterministic.",
        result.differs_at);
  } else if (compared) {
    text += " No compared state differs from the recorded one.";
  }
  fmt::print("\n{}\n", Wrapped(text, TerminalWidth()));
  if (found) return;
  fmt::print(
      "The bug may remain with other actions or seeds. To test the fix:\n  {} "
      "--regression\n",
      options.subject.CommandFor("replay", options.path));
}

nlohmann::json ViolationJson(const Trace& trace,
                             const invariants::Violation& violation) {
  nlohmann::json row = {{"invariant", violation.invariant},
                        {"evidence", violation.evidence},
                        {"signature", SignatureOf(violation)}};
  if (trace.subject) {
    row["level"] =
        invariants::Name(invariants::ReportedLevel(violation.invariant));
  }
  return row;
}

Setup SetupOf(const Trace& trace, const ReplayResult& result) {
  if (!result.violation) return trace.setup;
  return JudgedSetup(trace.setup, result.violation->invariant);
}

// Nothing but the contradictions depends on why the trace was made.
void ShowJson(const Trace& trace, const ReplayResult& result,
              const std::vector<std::string>& contradictions,
              nlohmann::json report) {
  report["actions"] = result.actions;
  report["outside_fault_model"] = OutsideFaultModel(SetupOf(trace, result));
  report["strategy"] = trace.strategy;
  report["seed"] = trace.seed;
  report["actions_in_trace"] = trace.actions.size();
  report["lacks_check"] = LacksRecordedCheck(trace);
  report["masked"] = result.masked;
  report["no_ops"] = result.no_ops;
  report["drawn_requests"] = result.drawn;
  report["fingerprints_compared"] = ComparesFingerprints(trace);
  report["fingerprints_agreed"] = Agreed(trace, result);
  report["differs_at"] = nullptr;
  if (result.differs_at != 0) report["differs_at"] = result.differs_at;
  report["violation"] = nullptr;
  if (result.violation)
    report["violation"] = ViolationJson(trace, *result.violation);
  if (result.began_at != 0) report["violation"]["began_at"] = result.began_at;
  if (trace.subject) report["subject"] = trace.subject->name;
  report["contradictions"] = contradictions;
  for (size_t i = 0; i < invariants::kMilestones; ++i) {
    const auto milestone = static_cast<invariants::Milestone>(i);
    report["milestones"][std::string(invariants::Name(milestone))] =
        result.milestones.Count(milestone);
  }
  PrintJson(report);
}

void ShowText(const Trace& trace, const ReplayResult& result,
              const std::vector<std::string>& contradictions) {
  if (!trace.fingerprints.empty() && !ComparesFingerprints(trace)) {
    fmt::print(
        "fingerprints not compared: the trace has version {}, this build {}\n",
        trace.fingerprint_version, kFingerprintVersion);
  }
  const bool is_exact = trace.backend->can(Capability::kValues);
  if (result.differs_at != 0) {
    fmt::print(
        "the state differs from the recorded one after action {} of {}: {}\n",
        result.differs_at, trace.actions.size(),
        Describe(trace.actions[result.differs_at - 1], ActionsOf(trace)));
  }
  const bool is_whole = result.differs_at == 0 || !is_exact;
  if (is_whole && result.violation) {
    fmt::print("{} at action {}: {}\n",
               Bad(result.violation->invariant + " violated"), result.actions,
               result.violation->evidence);
    fmt::print("signature: {}\n", SignatureOf(*result.violation));
    if (result.began_at != 0) {
      fmt::print(
          "the call at fault began at action {}: {}\n", result.began_at,
          Describe(trace.actions[result.began_at - 1], ActionsOf(trace)));
    }
  } else if (is_whole) {
    fmt::print("{} actions, {}\n", result.actions, Good("no violation"));
  }
  if (ComparesFingerprints(trace)) {
    fmt::print("{} of {} fingerprints match\n", Agreed(trace, result),
               ComparableActions(trace));
  }
  const Cluster cluster = ClusterOf(trace);
  for (const std::string& name : Unreported(cluster.settings)) {
    fmt::print("ignored: {}\n", Printable(name));
  }
  if (result.masked && !result.violation)
    fmt::print("an ignored violation ended the checks early\n");
  for (const std::string& line : contradictions) fmt::print("{}\n", line);
  if (result.no_ops != 0) {
    fmt::print("{} of the actions were not applicable and had no effect\n",
               result.no_ops);
  }
  if (!result.violation) fmt::print("{}", DescribeDrawn(result));
  const std::string note = FaultModelNote(SetupOf(trace, result));
  if (!note.empty()) {
    fmt::print("\n{}\n", Wrapped(note, TerminalWidth()));
  }
}

int CodeOf(const Trace& trace, const ReplayResult& result,
           const std::vector<std::string>& contradictions) {
  if (result.differs_at != 0) return kOtherwise;
  // That nothing falls any more is what is hoped for.
  const bool mended = trace.violation && !result.violation;
  if (contradictions.size() > (mended ? 1 : 0)) return kOtherwise;
  return result.violation ? kFalls : kSilent;
}

int Refuse(const raft::Error& error) {
  fmt::print(stderr, "raftproof replay: {}\n", error.Text());
  return 2;
}

// Continues with the original of a stand-in, and reports that.
void SwitchToOriginal(const Options& options, Trace& trace,
                      nlohmann::json& report) {
  trace = OriginalOf(trace);
  report["of_original"] = true;
  report["recorded"] = FactsOf(trace);
  if (!options.json) fmt::print("{}", kOriginalFollows);
}

// With --out, writes the trace of each finding.
raft::Result<nlohmann::json> FindingsJson(const Options& options,
                                          const Trace& trace,
                                          const Regression& regression) {
  nlohmann::json rows = nlohmann::json::array();
  for (const Regression::Finding& finding : regression.findings) {
    nlohmann::json row = ViolationJson(trace, finding.violation);
    row["own_seed"] = finding.jitter_seed == trace.setup.jitter_seed;
    if (!options.out.empty()) {
      const std::string path =
          fmt::format("{}/{}-{}.textproto", options.out,
                      finding.violation.invariant, finding.jitter_seed);
      const auto written = WriteTrace(path, TraceOf(trace, finding));
      if (!written) return std::unexpected(written.error());
      row["trace"] = path;
    }
    rows.push_back(std::move(row));
  }
  return rows;
}

int RunRegression(const Options& options, Trace trace, nlohmann::json report) {
  using Verdict = Regression::Verdict;
  const std::optional<raft::Error>& error = trace.backend->error();
  Regression regression =
      TestRegression(trace, options.test);
  if (error) return Refuse(*error);
  if (regression.of_original) SwitchToOriginal(options, trace, report);
  const bool accepts =
      options.accept &&
      Judge(RecordOf(trace, regression, /*tolerates_outdated=*/true)).kind ==
          SearchVerdict::Kind::kPassed;
  if (accepts) {
    auto written =
        AcceptReplay(options.path, regression.result, regression.of_original);
    if (written && !trace.original.empty()) {
      written = AcceptReplay(options.path, Replay(OriginalOf(trace)),
                             /*of_original=*/true);
    }
    if (!written) return Refuse(written.error());
    regression.accepted_no_ops = regression.result.no_ops;
    regression.other_results = regression.result.drawn = 0;
    regression.verdict = Verdict::kPassed;
  }
  const SearchRecord record = RecordOf(trace, regression);
  const SearchVerdict verdict = Judge(record);
  const auto findings = FindingsJson(options, trace, regression);
  if (!findings) return Refuse(findings.error());
  if (options.json) {
    report["result"] = ResultOf(trace, regression);
    report["why_stale"] = WhyStale(trace, regression);
    report["findings"] = *findings;
    report["regression"] = {{"verdict", NameOf(regression.verdict)},
                            {"seeds", regression.seeds},
                            {"jitter_seed", regression.jitter_seed},
                            {"accepted_no_ops", regression.accepted_no_ops},
                            {"inapplicable", regression.inapplicable},
                            {"other_results", regression.other_results}};
    AddRecord(record, report);
    ShowJson(trace, regression.result, {}, report);
  } else {
    fmt::print("{}{}", Describe(trace, regression),
               OmissionsText(verdict, TerminalWidth()));
    for (const nlohmann::json& row : *findings) {
      if (!row.contains("trace")) continue;
      fmt::print("{}: {}\n", Printable(row.value("signature", "")),
                 row.value("trace", ""));
    }
    if (!regression.result.violation && verdict.exit_code != 0 &&
        !regression.is_outdated())
      fmt::print("{}", VerdictLine(verdict));
    if (accepts) fmt::print("updated {}\n", options.path);
    if (options.accept && !accepts) fmt::print("the trace is not accepted\n");
    if (regression.is_outdated()) {
      fmt::print(
          "The bug may remain. If a search with `run` does not find it, "
          "use --accept.\n");
    }
  }
  return verdict.exit_code;
}

int Replay(Options& options) {
  std::error_code ignored;
  if (options.accept &&
      !std::filesystem::is_regular_file(options.path, ignored)) {
    return Refuse({raft::ErrorCode::kBadConfig,
                   "--accept: " + options.path + " is not a file"});
  }
  Watchdog watchdog;
  auto trace = ReadWatchedTrace(options.path, options.subject.node(), watchdog,
                                "the replay", options.command,
                                options.subject.watchdog_seconds());
  if (!trace) return Refuse(trace.error());
  if (options.step > trace->actions.size()) {
    fmt::print(stderr, "raftproof replay: --step: {} has only {} actions\n",
               options.path, trace->actions.size());
    return 2;
  }
  if (options.facts) {
    PrintJson(FactsOf(*trace));
    return 0;
  }
  if (!options.strip.empty()) {
    const auto written = WriteTrace(options.strip, Stripped(*trace));
    return written ? 0 : Refuse(written.error());
  }
  Trace recorded = *trace;
  const auto attached = options.subject.Attach(*trace);
  if (!attached) return Refuse(attached.error());
  recorded.backend = trace->backend;
  nlohmann::json report = {{"recorded", FactsOf(recorded)}};
  if (options.regression || options.accept) {
    // Also with other options, such as --ignore.
    trace->violation = recorded.violation;
    trace->fingerprints.clear();
    return RunRegression(options, *trace, report);
  }
  if (!trace->original.empty()) {
    const Regression both = TestRegression(*trace, {.other_seeds = 0});
    report["original_is_stale"] = both.of_original && both.is_outdated();
    if (both.of_original && !both.is_outdated()) {
      SwitchToOriginal(options, *trace, report);
      recorded = *trace;
    }
  }
  if (!options.keep.empty()) *trace = Stripped(*std::move(trace));
  if (options.ignore_fingerprints) trace->fingerprints.clear();
  const raft::Result<ReplayResult> inspected = Inspect(*trace, options);
  if (!inspected) return Refuse(inspected.error());
  const ReplayResult& result = *inspected;
  if (const auto& error = trace->backend->error()) return Refuse(*error);
  if (!options.keep.empty() && !result.violation) {
    const auto written =
        WriteTrace(options.keep, WithGoalsOf(result, std::move(recorded)));
    if (!written) return Refuse(written.error());
  }
  const auto contradictions = Contradictions(*trace, result);
  const bool is_unproven = report.value("original_is_stale", false);
  if (options.json) {
    report["why_stale"] = WhyStale(*trace, RegressionOf(*trace, result));
    ShowJson(*trace, result, contradictions, report);
  } else {
    ShowText(*trace, result, contradictions);
    ShowChange(options, *trace, result);
    if (is_unproven) {
      fmt::print(
          "This run stands in for a longer one, which is stale and may still "
          "have its bug: see --regression.\n");
    }
  }
  return is_unproven ? kOtherwise : CodeOf(*trace, result, contradictions);
}

void AddRegressionOptions(CLI::App& replay, Options& options) {
  CLI::Option* regression = replay.add_flag(
      "--regression", options.regression,
      "test changed code: ignore the fingerprints, also try other seeds of the "
      "nodes, and count the actions that are not applicable");
  CLI::Option* accept =
      replay.add_flag("--accept", options.accept,
                      "as --regression; without a violation, store that count "
                      "and a state machine's results and requests in the trace");
  replay
      .add_option("--other-seeds", options.test.other_seeds,
                  "how many other seeds --regression tries")
      ->capture_default_str()
      ->check(CLI::Range(uint64_t{0}, uint64_t{1'000'000}))
      ->needs(regression);
  replay
      .add_option("--signature", options.test.signature,
                  "the violation that --regression looks for; by default any "
                  "of the recorded invariant")
      ->needs(regression);
  replay
      .add_option("--out", options.out,
                  "a directory for the trace of each violation that "
                  "--regression meets")
      ->needs(regression);
  for (const char* name :
       {"--verbose", "--step", "--fingerprints", "--log", "--break"}) {
    regression->excludes(name);
    accept->excludes(name);
  }
}

void AddFileOptions(CLI::App& replay, Options& options) {
  CLI::Option* facts =
      replay.add_flag("--facts", options.facts,
                      "do not replay; print what the trace records, as JSON");
  CLI::Option* strip = replay.add_option(
      "--strip", options.strip,
      "do not replay; copy the trace to this file without its fingerprints, "
      "coverage goals and counts");
  CLI::Option* keep = replay.add_option(
      "--keep", options.keep,
      "ignore the fingerprints; without a violation, copy the trace to this "
      "file with the coverage goals and counts of this replay");
  facts->excludes(strip)->excludes(keep);
  strip->excludes(keep)->excludes("--json");
  for (CLI::Option* option : {facts, strip, keep})
    option->excludes("--regression")->excludes("--accept");
}

}  // namespace
}  // namespace replay_command

void AddReplayCommand(CLI::App& app, int& exit_code,
                      const BackendTable& backends) {
  using namespace replay_command;
  auto options = std::make_shared<Options>();
  CLI::App* replay =
      app.add_subcommand("replay",
                         "replay a trace and check the invariants\n"
                         "failure.textproto --verbose\n"
                         "failure.textproto --regression");
  replay->footer(
      "Exit codes: 0 no violation, 1 a violation, 2 bad usage or input, 3 the "
      "replay diverged: the violation, a state, a result or a counter differs "
      "from the recorded one.");
  replay
      ->add_option(
          "trace", options->path,
          "a trace file or a schedule fuzzer's input; - reads standard input")
      ->required();
  auto* verbose =
      replay->add_flag("--verbose", options->verbose,
                       "print each action and the nodes that it changed");
  replay
      ->add_option("--step", options->step,
                   "print all nodes, queues and open calls before and after "
                   "the action with this number")
      ->check(CLI::Range(uint64_t{1}, uint64_t{1000000000}))
      ->excludes(verbose);
  auto* fingerprints =
      replay->add_flag("--fingerprints", options->fingerprints,
                       "print the state's fingerprint after each action");
  fingerprints->excludes(verbose);
  replay
      ->add_flag("--json", options->json, "print the result as one JSON object")
      ->excludes(verbose)
      ->excludes(fingerprints);
  replay->add_flag("--ignore-fingerprints", options->ignore_fingerprints,
                   "do not compare the states with the recorded ones");
  replay
      ->add_flag("--log", options->log,
                 "print the library's log lines under each action")
      ->excludes("--json");
  replay
      ->add_option("--break", options->breakpoint,
                   "under a debugger, stop before the action with this number")
      ->check(CLI::Range(uint64_t{1}, uint64_t{1000000000}));
  AddRegressionOptions(*replay, *options);
  AddFileOptions(*replay, *options);
  options->subject.AddWatchdogTo(*replay);
  options->subject.AddForTrace(*replay, backends);
  SetCommonOptions(*replay, {"--verbose", "--step", "--json", "--log", "--break",
                             "--regression", "--accept", "--subject"});
  replay->callback([options, replay, &exit_code] {
    options->command =
        fmt::format("{} replay {}", ShellWord(Called()), GivenOptions(*replay));
    exit_code = Replay(*options);
  });
}

}  // namespace harness
