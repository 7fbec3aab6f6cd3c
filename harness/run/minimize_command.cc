#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <atomic>
#include <csignal>
#include <cstdio>
#include <filesystem>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <system_error>

#include "harness/explore/certify.h"
#include "harness/explore/model.h"
#include "harness/flags/called.h"
#include "harness/flags/given.h"
#include "harness/flags/help.h"
#include "harness/flags/shell_word.h"
#include "harness/flags/units.h"
#include "harness/run/commands.h"
#include "harness/run/minimized.h"
#include "harness/run/subject_search.h"
#include "harness/run/watched_trace.h"
#include "harness/trace/backend_flags_command.h"
#include "harness/trace/regression.h"
#include "harness/trace/replay.h"
#include "harness/trace/trace.h"
#include "harness/trace/verdict/record_json_command.h"

namespace harness {
namespace minimize_command {
namespace {

std::atomic<bool> interrupted = false;

void CatchInterruptions() {
  std::signal(SIGINT, [](int) { interrupted = true; });
  std::signal(SIGTERM, [](int) { interrupted = true; });
}

int Refuse(std::string_view why) {
  fmt::print(stderr, "raftproof minimize: {}\n", why);
  return 2;
}

struct Options {
  std::string path;
  std::string out;
  bool json = false;
  bool certify = false;
  double seconds = 60;  // For certifying.
  std::string command;  // The command line, for a crash report.
  BackendFlags subject;
  double minimize_seconds = 0;
};

// Looks for a shorter trace, and puts it into `trace` if there is one. Returns
// what is known then.
std::string CertifiedText(const Options& options, Trace& trace) {
  ExploreOptions explore;
  explore.interrupted = &interrupted;
  explore.time = Milliseconds(options.seconds);
  auto certificate = Certify(trace, explore);
  if (!certificate) {
    return fmt::format("not certified: {}", certificate.error().Text());
  }
  if (certificate->shorter) {
    certificate->shorter->original = std::move(trace.original);
    trace = std::move(*certificate->shorter);
    certificate->reason.clear();
  }
  const std::string bounds = DescribeWithNames(certificate->model);
  return fmt::format(
      "{}: no trace with fewer than {} actions has this violation ({} states "
      "explored with {})",
      certificate->reason.empty()
          ? "certified"
          : "partly certified (" + certificate->reason + ")",
      certificate->excluded + 1, certificate->states, bounds);
}

// Minimizing goes by what happens now, whatever is stored.
void WarnOfAnotherOutcome(const Options& options, const Trace& trace) {
  const ReplayResult result = Replay(trace);
  if (result.differs_at != 0) {
    fmt::print(stderr,
               "raftproof minimize: {}: the fingerprints differ from action {} "
               "on; the trace was edited or comes from another version\n",
               options.path, result.differs_at);
  }
  for (const std::string& line : Contradictions(trace, result)) {
    fmt::print(stderr, "raftproof minimize: {}: {}\n", options.path, line);
  }
}

// Where the result goes if nobody says: beside the trace, if that is a file.
std::string OutOf(const Options& options) {
  if (!options.out.empty()) return options.out;
  std::error_code none;
  const bool is_file = std::filesystem::is_regular_file(options.path, none);
  return is_file ? MinimizedPath(options.path) : "";
}

int KeepAndReport(const Options& options, const Trace& trace,
                  const Trace& minimized, const std::string& certified,
                  MinimizationEnd end) {
  const bool cut_short = interrupted;
  const auto kept = Keep(minimized, OutOf(options),
                         cut_short ? MinimizationEnd::kInterrupted : end);
  if (!kept) return Refuse(kept.error().Text());
  if (options.json) {
    nlohmann::json report = {{"actions_before", trace.actions.size()},
                             {"actions", minimized.actions.size()},
                             {"interrupted", cut_short},
                             {"signature", SignatureOf(*minimized.violation)},
                             {"setup", Describe(minimized.setup)},
                             {"trace", kept->trace},
                             {"story", kept->story}};
    report["outside_fault_model"] = OutsideFaultModel(minimized.setup);
    if (options.certify) report["certified"] = certified;
    report["stands_in"] = kept->stands_in;
    report["minimal"] = end == MinimizationEnd::kComplete;
    PrintJson(report);
    return cut_short ? 3 : 0;
  }
  fmt::print("minimized from {} to {} actions{}: {}\n  {}\n",
             trace.actions.size(), minimized.actions.size(), Caveat(kept->end),
             kept->trace, minimized.violation->evidence);
  if (options.certify) fmt::print("{}\n", certified);
  fmt::print("\n{}", kept->story_text);
  if (!kept->story.empty()) {
    fmt::print(
        "\n"
        "explanation: {}\n"
        "view it: {} --html trace.html\n",
        kept->story, options.subject.CommandFor("view", kept->trace));
  }
  return cut_short ? 3 : 0;
}

int Run(Options& options) {
  const std::string out = OutOf(options);
  Watchdog watchdog;
  auto trace = ReadWatchedTrace(options.path, options.subject.node(), watchdog,
                                "the minimization", options.command,
                                options.subject.watchdog_seconds());
  if (!trace) return Refuse(trace.error().Text());
  if (out.empty()) {
    return Refuse(options.path +
                  ": --out is required when the trace comes from a pipe");
  }
  const auto attached = options.subject.Attach(*trace, &interrupted);
  if (!attached) return Refuse(attached.error().Text());
  if (!trace->original.empty() &&
      TestRegression(*trace, {.other_seeds = 0}).of_original) {
    *trace = OriginalOf(*trace);
    fmt::print(stderr, "raftproof minimize: {}: {}", options.path,
               kOriginalFollows);
  }
  const bool is_fast = trace->backend->can(Capability::kValues);
  if (!is_fast && options.certify) {
    return Refuse("--certify does not work with drive=node");
  }
  if (is_fast) {
    Trace exact = *trace;
    exact.fingerprints.clear();
    if (!Replay(exact).violation) {
      return Refuse(options.path + ": the trace has no violation");
    }
    WarnOfAnotherOutcome(options, *trace);
  }
  CatchInterruptions();
  auto minimized = MinimizeAloud(*trace, options.minimize_seconds, interrupted);
  if (!minimized) {
    fmt::print(stderr, "raftproof minimize: {}: {}\n", options.path,
               minimized.error().Text());
    return minimized.error().code == raft::ErrorCode::kStopped ? 3 : 2;
  }
  if (options.certify) {
    // Exploration may grow its tables for a long time between two actions.
    watchdog.Watch("the certification", options.command, std::nullopt);
  }
  const std::string certified =
      options.certify ? CertifiedText(options, minimized->trace) : "";
  return KeepAndReport(options, *trace, minimized->trace, certified,
                       minimized->end);
}

}  // namespace
}  // namespace minimize_command

void AddMinimizeCommand(CLI::App& app, int& exit_code,
                        const BackendTable& backends) {
  using namespace minimize_command;
  auto options = std::make_shared<Options>();
  CLI::App* minimize =
      app.add_subcommand("minimize",
                         "shrink a failing trace and explain it\n"
                         "failure.textproto --out short.textproto");
  minimize->footer(
      "Exit codes: 0 minimized, 2 bad usage or input, or the trace has no "
      "violation, 3 interrupted: the written trace may not be minimal.");
  minimize
      ->add_option(
          "trace", options->path,
          "a trace file or a schedule fuzzer's input; - reads standard input")
      ->required();
  minimize->add_option(
      "--out", options->out,
      "output file; default NAME.min.textproto next to the trace");
  minimize->add_flag("--certify", options->certify,
                     "use the model checker to search for a shorter trace with "
                     "the same violation");
  minimize
      ->add_option("--certify-for", options->seconds,
                   "time limit for --certify, like 30s, 10m, 2h")
      ->default_str("60s")
      ->transform(Time());
  minimize->add_flag("--json", options->json,
                     "print the result as one JSON object");
  options->subject.AddWatchdogTo(*minimize);
  CLI::Option* subject = options->subject.AddForTrace(*minimize, backends);
  subject->excludes("--certify");
  AddMinimizeTime(*minimize, options->minimize_seconds);
  SetCommonOptions(*minimize, {"--out", "--certify", "--json", "--subject",
                               "--minimize-for"});
  minimize->callback([options, minimize, &exit_code] {
    options->command = fmt::format("{} minimize {}", ShellWord(Called()),
                                   GivenOptions(*minimize));
    exit_code = Run(*options);
  });
}

}  // namespace harness
