#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <chrono>
#include <cstdio>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/action/crash/interrupts.h"
#include "harness/flags/assignments.h"
#include "harness/flags/called.h"
#include "harness/flags/given.h"
#include "harness/flags/help.h"
#include "harness/flags/nearest.h"
#include "harness/flags/printable_length.h"
#include "harness/flags/terminal.h"
#include "harness/flags/units.h"
#include "harness/run/campaign.h"
#include "harness/run/campaign_report.h"
#include "harness/run/commands.h"
#include "harness/run/guide/guide_command.h"
#include "harness/run/minimized.h"
#include "harness/run/run.h"
#include "harness/run/subject_search.h"
#include "harness/strategy/pct.h"
#include "harness/strategy/strategies.h"
#include "harness/trace/backend_flags_command.h"
#include "harness/trace/fault_model.h"
#include "harness/trace/files.h"
#include "harness/trace/verdict/record_json_command.h"
#include "harness/trace/watchdog.h"
#include "invariants/subject_invariants.h"
#include "raft/base/error.h"

namespace harness {
namespace run_command {
namespace {

struct Options {
  CampaignSpec spec;
  double seconds = 0;  // 0 for as long as it takes.
  std::string folder = "out";
  uint64_t nodes = 0;
  std::string given;  // All that was said on the command line.
  bool json = false;
  bool counters = false;
  bool no_minimize = false;
  double progress_at = 0;  // When progress was shown last, in seconds.
  BackendFlags subject;
  double minimize_seconds = 0;
  GuideFlags guide;
  StartFlags start;
  bool has_steps = false;
};

std::string CommandOf(const Options& options, const Fallen& fallen) {
  RunSpec run = options.spec.first;
  run.seed = fallen.seed;
  run.parent = fallen.parent;
  return ReproduceCommand(run, options.spec.watchdog_seconds) +
         options.subject.AsArguments();
}

std::string Rate(const CampaignResult& result) {
  return fmt::format("{:.0f}", static_cast<double>(result.actions) /
                                   std::max(result.seconds, 1e-3));
}

// On a terminal one line that changes, elsewhere a line now and then.
void ShowProgress(const CampaignResult& result, double& last_line_at) {
  const bool terminal = isatty(STDERR_FILENO) != 0;
  if (!terminal && result.seconds - last_line_at < 10) return;
  last_line_at = result.seconds;
  if (result.calls.runs != 0) {
    return ShowProgressLine(fmt::format(
        "{:.0f} s  {} violations  {} calls alone  {} runs  {} actions",
        result.seconds, result.violations, result.calls.actions, result.runs,
        result.actions));
  }
  ShowProgressLine(fmt::format(
      "{:.0f} s  {} violations  {} runs  {} actions  {}/s  {} elections",
      result.seconds, result.violations, result.runs, result.actions,
      Rate(result),
      result.milestones.Count(invariants::Milestone::kLeaderElected)));
}

// Stores the trace at once: an interruption must not lose it.
void ShowFallen(const Options& options, const Fallen& fallen) {
  const std::string path = PathOf(options.folder, fallen);
  fmt::print(stderr, "\n{} violated: {}\n  seed {}, action {}{}\n",
             fallen.violation.invariant, fallen.violation.evidence, fallen.seed,
             fallen.trace.actions.size(),
             InsideAtlas(JudgedSetup(fallen.trace.setup, fallen.violation.invariant)) ? "" : kBeyondAtlas);
  const std::string command = CommandOf(options, fallen);
  if (fallen.parent && IsShortCommand(command))
    fmt::print(stderr, "  run it again: {}\n", command);
  if (const auto written = WriteTrace(path, fallen.trace); !written) {
    fmt::print(stderr, "  cannot write the trace: {}\n",
               written.error().Text());
    return;
  }
  if (!fallen.transcript.empty()) {
    fmt::print(stderr,
               "  not reproducible: it did not recur in a new process\n");
    return;
  }
  if (!fallen.trace.violation) {
    fmt::print(stderr,
               "  the trace does not reproduce the violation; use --seed {} "
               "--runs 1\n",
               fallen.seed);
    return;
  }
  fmt::print(stderr, "  replay it: {}\n",
             options.subject.CommandFor("replay", path));
}

raft::Result<Shortened> MinimizeAndKeep(const Options& options,
                                        const Fallen& fallen) {
  Trace trace = fallen.trace;
  const BackendMix& mix = options.spec.backends;
  auto opened = mix.IsOccasional(fallen.seed) ? mix.occasional() : mix.usual();
  if (!opened) return std::unexpected(opened.error());
  trace.backend = *std::move(opened);
  fmt::print(stderr, "minimizing {} ({} actions) ...\n",
             PathOf(options.folder, fallen), trace.actions.size());
  const auto minimized =
      MinimizeAloud(trace, options.minimize_seconds, stop_requested);
  if (!minimized) return std::unexpected(minimized.error());
  auto kept =
      Keep(minimized->trace, MinimizedPath(PathOf(options.folder, fallen)),
           minimized->end);
  if (!kept) return std::unexpected(kept.error());
  return Shortened{.actions = minimized->trace.actions.size(),
                   .kept = *std::move(kept)};
}

// Minimizes what fell, one of each kind. A minimized trace that cannot be
// stored is lost, but not the trace.
std::vector<Shortened> MinimizeEach(const Options& options,
                                    const CampaignResult& result) {
  std::vector<Shortened> all;
  Watchdog watchdog;
  for (const Fallen& fallen : result.fallen) {
    if (stop_requested) break;
    if (!fallen.trace.violation) {
      all.emplace_back();  // Nothing falls under it, so nothing is left out.
      continue;
    }
    const RunSpec& run = options.spec.first;
    const std::optional<double> limit = options.spec.watchdog_seconds;
    if (options.spec.watched) {
      std::string command =
          options.subject.CommandFor("minimize", PathOf(options.folder, fallen));
      if (limit) command += fmt::format(" --watchdog {}", *limit);
      watchdog.Watch("the minimization", command,
                     limit.value_or(DefaultWatchdogSeconds(run.steps)));
    }
    const raft::Result<Shortened> shortened = MinimizeAndKeep(options, fallen);
    if (!shortened) {
      fmt::print(stderr, "raftproof run: cannot minimize {}: {}\n",
                 PathOf(options.folder, fallen), shortened.error().Text());
    }
    all.push_back(shortened.value_or(Shortened()));
  }
  return all;
}

bool NamesNodes(std::string_view assignment) {
  return assignment.starts_with("nodes=");
}

// What is wrong with the options together, in a line.
std::string WrongIn(const Options& options, const Backend& backend) {
  const RunSpec& first = options.spec.first;
  std::vector<std::string_view> fields;
  for (const SetupField& field : SetupFields()) fields.push_back(field.name);
  for (const Option& one : backend.info().options) fields.push_back(one.name);
  if (options.nodes != 0 &&
      std::ranges::count_if(first.pinned, NamesNodes) > 1) {
    return "use either --nodes or --set nodes=, not both";
  }
  if (!backend.can(Capability::kLibrary)) {
    // Backend::Set lists the few names that apply.
    for (const std::string_view one : first.pinned)
      fields.push_back(one.substr(0, one.find('=')));
  }
  if (std::string wrong = WrongNames(first.pinned, fields); !wrong.empty()) {
    return "--set: " + wrong;
  }
  const uint32_t isolation =
      first.from ? first.from->isolation_ms : first.settings.isolation_ms;
  if (isolation != 0 && options.spec.jobs != 1) {
    return "isolated runs need --jobs 1; a campaign uses all cores";
  }
  if (first.depth && first.strategy != "pct") {
    return "--depth needs --strategy pct";
  }
  Random random(first.seed);
  const raft::Result<Cluster> cluster = DrawCluster(backend, first, random);
  if (cluster) return {};
  const std::string why(cluster.error().Text());
  return first.pinned.empty() || why.starts_with("--") ? why : "--set: " + why;
}

int Report(const Options& options, const CampaignResult& result,
           const std::vector<Shortened>& shortened,
           const std::optional<SubjectStats>& subject) {
  const bool is_machine = options.subject.tests_user_code() && !subject;
  const CampaignReport report{.spec = options.spec,
                              .result = result,
                              .shortened = shortened,
                              .folder = options.folder,
                              .options = options.given,
                              .commit = is_machine ? "" : Commit(),
                              .counters = options.counters,
                              .subject = subject,
                              .opens_with_violations = is_machine};
  if (options.json) {
    nlohmann::json json = JsonOf(report);
    AddRecord(result.record, json);
    PrintJson(json);
  } else {
    fmt::print("{}", TextOf(report));
  }
  const int code = Judge(result.record).exit_code;
  return options.guide.Save(result.guide) || code == 1 ? code : 2;
}

raft::Result<CampaignResult> RunAloud(Options& options) {
  auto result = RunCampaign(
      options.spec, [&](const Fallen& fallen) { ShowFallen(options, fallen); },
      [&](const CampaignResult& so_far) {
        ShowProgress(so_far, options.progress_at);
      });
  if (isatty(STDERR_FILENO) != 0) fmt::print(stderr, "\n");
  return result;
}

int Search(Options& options) {
  const auto fail = [](const raft::Error& error) {
    fmt::print(stderr, "raftproof run: {}\n", error.Text());
    return error.code == raft::ErrorCode::kStopped ? 3 : 2;
  };
  CampaignSpec& spec = options.spec;
  const auto backend = PrepareBackends(options.subject, options.start, spec);
  if (!backend) return fail(backend.error());
  if (std::string wrong = WrongIn(options, **backend); !wrong.empty()) {
    return fail({raft::ErrorCode::kBadConfig, std::move(wrong)});
  }
  if (auto made = MakeOutFolder(options.folder); !made)
    return fail(made.error());
  if (!options.has_steps) {
    spec.first.steps = DefaultSteps(**backend);
    spec.first.shortens = spec.first.steps == RunSpec().steps;
  }
  spec.survives_crash = (*backend)->TestsAStateMachine() && !options.no_minimize;
  const std::string name = (*backend)->info().name;
  const bool has_levels = !(*backend)->can(Capability::kValues);
  auto result = RunAloud(options);
  if (!result) return fail(result.error());
  const SubjectStats stats = StatsOf(name, options.subject);
  if (has_levels) {
    std::ranges::sort(result->fallen, {}, [](const Fallen& fallen) {
      return std::pair(invariants::ReportedLevel(fallen.violation.invariant),
                       fallen.runs_to_find);
    });
  }
  if (auto stored = StoreViolations(options.folder, *result); !stored) {
    return fail(stored.error());
  }
  std::vector<Shortened> shortened;
  if (!options.no_minimize) shortened = MinimizeEach(options, *result);
  return Report(options, *result, shortened,
                options.subject.given() ? std::optional(stats) : std::nullopt);
}

int Run(Options& options) {
  CampaignSpec& spec = options.spec;
  if (!options.guide.Load(spec)) return 2;
  if (options.nodes != 0) {
    spec.first.pinned.push_back(fmt::format("nodes={}", options.nodes));
  }
  spec.watchdog_seconds = options.subject.watchdog_seconds();
  spec.watchdog = options.subject.WatchdogOptionsFor(options.folder);
  spec.watchdog.prints_long_commands = options.json;  // For a campaign.
  spec.time = Milliseconds(options.seconds);
  if (spec.time.count() == 0 && spec.runs == 0 && spec.actions == 0) {
    spec.runs = 1000;
  }
  spec.interrupted = &stop_requested;
  CatchStopSignals();
  return Search(options);
}

// CLI11 alone would take -1 for the largest number there is.
CLI::Validator NotNegative() {
  return CLI::Validator(
      [](const std::string& text) {
        return text.starts_with('-') ? "must be 0 or more, not " + text : "";
      },
      "");
}

std::string WrongStrategy(const std::string& name) {
  if (FindStrategy(name) != nullptr) return {};
  std::vector<std::string_view> names;
  for (const StrategyRow& row : Strategies()) names.push_back(row.name);
  return "unknown strategy '" + name + "'" + DidYouMean(name, names);
}

std::string StrategyHelp() {
  std::vector<std::string_view> names;
  for (const StrategyRow& row : Strategies()) names.push_back(row.name);
  return fmt::format(
      "how to choose actions; by default each run picks one of {}. `explain "
      "NAME` describes each",
      fmt::join(names, ", "));
}

}  // namespace
}  // namespace run_command

void AddRunCommand(CLI::App& app, int& exit_code,
                   const BackendTable& backends) {
  using namespace run_command;
  auto options = std::make_shared<Options>();
  CampaignSpec& spec = options->spec;
  CLI::App* run = app.add_subcommand(
      "run",
      "simulate clusters under random faults and check the invariants\n"
      "--for 1m --jobs 4\n"
      "--subject ./adapter --until-violation");
  run->footer(
      "Exit codes: 0 no violation, 1 a violation or an expected coverage goal "
      "that was never reached, 2 bad usage or input, 3 interrupted or "
      "inconclusive.");
  run->add_option("--seed", spec.first.seed, "seed of the first run")
      ->capture_default_str()
      ->check(NotNegative());
  run->add_option("--runs", spec.runs,
                  "number of runs; default 1000 if no other limit is given")
      ->transform(Count());
  run->add_option("--actions", spec.actions,
                  "start no new run after this many actions in total, like 20M")
      ->transform(Count());
  run->add_option("--for", options->seconds,
                  "start no new run after this time, like 90, 30s, 10m, 2h")
      ->transform(Time());
  run->add_option(
         "--steps", spec.first.steps,
         fmt::format("actions per run, before the liveness phase; by default "
                     "half as many in a lively run{}",
                     backends.adapter ? "; 500 with --subject" : ""))
      ->capture_default_str()
      ->transform(Count(100000000));
  if (backends.standard && backends.by_drive.contains(Drive::kNode)) {
    run->add_flag("--no-node", spec.first.no_node,
                  "give the core also the seeds that test the threaded node");
  }
  run->add_option("--jobs", spec.jobs, "number of threads")
      ->capture_default_str()
      ->check(CLI::Range(uint64_t{1}, uint64_t{256}));
  options->subject.AddTo(*run, backends);
  run->add_option("--nodes", options->nodes, "initial voters")
      ->check(CLI::Range(uint64_t{1}, uint64_t{9}));
  run->add_option("--set", spec.first.pinned, 
                  "set the cluster configuration, as name=value; the command "
                  "`explain` lists the settings. Each run picks the others "
                  "from its seed");
  run->add_option("--strategy", spec.first.strategy, StrategyHelp())
      ->check(WrongStrategy);
  run->add_option(
         "--depth", spec.first.depth,
         fmt::format("bug depth for --strategy pct: the number of ordering "
                     "constraints that a bug may need; default {}",
                     Pct::kDepth))
      ->check(CLI::Range(uint64_t{1}, uint64_t{16}));
  run->add_option("--out", options->folder, "directory for failing traces")
      ->capture_default_str();
  run->add_flag("--until-violation", spec.until_violation,
                "stop at the first violation");
  run->add_flag("--no-minimize", options->no_minimize,
                "do not minimize failing traces");
  if (backends.standard == nullptr) {
    run->add_option("--only", spec.first.only,
                    "`calls` of the state machine alone, or `clusters`; by "
                    "default each gets half of the work")
        ->check(CLI::IsMember({"calls", "clusters"}).description(""));
    AddAllowConstantResults(*run, spec);
  }
  run->add_flag("--counters", options->counters,
                "also print all counters; `explain` describes them");
  run->add_flag("--json", options->json, "print the report as one JSON object");
  run->add_flag(
      "--discovery", spec.first.looks,
      "record the abstract states of one run in 16 in the JSON report");
  options->guide.AddTo(*run);
  options->subject.AddWatchdogTo(*run);
  run->add_option(
         "--from", options->start.from,
         "begin each run with the cluster and the actions of this trace")
      ->excludes("--set", "--nodes");
  run->add_option(
         "--step", options->start.step,
         "how many actions --from takes; by default all, or all before a "
         "violation or the end of the run")
      ->check(CLI::Range(uint64_t{0}, uint64_t{1} << 32))
      ->needs("--from");
  AddMinimizeTime(*run, options->minimize_seconds);
  SetCommonOptions(*run, {"--seed", "--runs", "--for", "--jobs", "--subject",
                          "--set", "--strategy", "--out", "--until-violation",
                          "--json", "--guided", "--from"});
  run->callback([options, run, &exit_code] {
    options->has_steps = run->count("--steps") != 0;
    options->given = GivenOptions(*run);
    exit_code = Run(*options);
  });
}

}  // namespace harness
