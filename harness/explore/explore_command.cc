#include "harness/explore/explore_command.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <iterator>
#include <limits>
#include <memory>
#include <new>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "harness/action/crash/interrupts.h"
#include "harness/explore/explore.h"
#include "harness/explore/model.h"
#include "harness/explore/model_flags_command.h"
#include "harness/explore/report_command.h"
#include "harness/explore/scope.h"
#include "harness/explore/start/start.h"
#include "harness/explore/state_count.h"
#include "harness/flags/called.h"
#include "harness/flags/given.h"
#include "harness/flags/help.h"
#include "harness/flags/shell_word.h"
#include "harness/flags/terminal.h"
#include "harness/flags/units.h"
#include "harness/flags/wrap.h"
#include "harness/trace/files.h"
#include "harness/trace/trace.h"
#include "harness/trace/verdict/record_json_command.h"

namespace harness {
namespace {

struct Options : ModelFlags {
  ExploreOptions explore;
  std::optional<std::string> node_states;
  double seconds = 0;                      // 0 for as long as it takes.
  std::optional<double> checkpoint_every;  // Seconds.
  std::string order = "breadth";
  std::string folder = "out";
  bool json = false;
  bool without_memo = false;
  double shown_at = 0;  // When progress was shown last, in seconds.
};

int Refuse(const std::string& why) {
  fmt::print(stderr, "raftproof explore: {}\n", why);
  return 2;
}

// How to go on with what is unfinished.
void ShowCheckpoint(const Options& options, const Exploration& found,
                    bool complete) {
  const std::string& path = options.explore.checkpoint;
  if (!found.checkpoint_failed.empty()) {
    fmt::print(stderr, "raftproof explore: --checkpoint: {}\n",
               found.checkpoint_failed);
  } else if (!options.json && !path.empty() &&
             found.end == Exploration::End::kUndecided && !complete) {
    fmt::print("to continue, repeat the command with --resume {}\n", path);
  }
}

SearchRecord RecordOf(const Options& options, const Model& model,
                      const Exploration& found, bool count_matches) {
  const bool from_runs = options.from_runs.seeds != 0;
  const Trace& like = model.start ? model.start->trace : options.from_runs.like;
  const SubjectSettings settings = ClusterOf(like).settings;
  const std::shared_ptr<Backend> backend = BackendOf(like);
  SearchRecord record =
      from_runs
          ? BeginRecord(*backend, settings, options.from_runs.pinned)
          : BeginRecord(*backend, Cluster{model.setup, settings}, options.set);
  RecordExploration(
      model, {options.set, count_matches || (from_runs && DrawsBounds(model))},
      found, record);
  if (!from_runs && model.failure_option == 0 &&
      backend->can(Capability::kWorkload) &&
      std::ranges::count(options.set, "damage=1") != 0) {
    record.ineffective.emplace("damage=1",
                               "here it needs failures and failure_option");
  }
  std::vector<std::string>& lines = record.restrictions;
  if (from_runs && DrawsBounds(model))
    lines.emplace_back("each search had small random bounds");
  if (!from_runs &&
      model.setup.drive == static_cast<uint64_t>(Drive::kAtomic)) {
    lines.emplace_back(
        "writes were atomic (drive=atomic): no crash between a send and its "
        "fsync");
  }
  std::ranges::copy(
      RestrictionsOfBackend(settings, backend->capabilities(settings)),
      std::back_inserter(lines));
  return record;
}

// What is stored, and the trace; then the exit code.
int Finish(const Options& options, const CountedModel& counted,
           Exploration found, const DrawnSearches* drawn = nullptr) {
  const Model& model = counted.searched;
  std::string path;
  if (found.trace) {
    path = fmt::format("{}/explored-{}.textproto", options.folder,
                       found.trace->violation->invariant);
    if (const auto written = WriteTrace(path, *found.trace); !written) {
      return Refuse(std::string(written.error().Text()));
    }
  }
  if (options.node_states) {
    const auto written = WriteFile(*options.node_states, found.node_states);
    if (!written) return Refuse(std::string(written.error().Text()));
  }
  const std::vector<std::string> missed = MissedGoals(counted, found);
  const bool complete = found.end == Exploration::End::kAll;
  const CountComparison comparison =
      complete ? CompareCount(counted, found) : CountComparison();
  SearchRecord record = RecordOf(options, model, found, comparison.matches);
  record.unmet = missed;
  if (comparison.fails) record.unmet.push_back(comparison.message);
  const SearchVerdict verdict = Judge(record);
  if (verdict.kind == SearchVerdict::Kind::kInconclusive) {
    found.end = Exploration::End::kUndecided;
    found.reason = verdict.reason;
  }
  if (options.json) {
    nlohmann::json report = explore_report::JsonOf(model, found, path, missed);
    AddRecord(record, report);
    if (drawn != nullptr) report["from_runs"] = explore_report::JsonOf(*drawn);
    PrintJson(report);
  } else {
    explore_report::ShowReport(model, found);
    if (drawn != nullptr) explore_report::ShowStarts(*drawn);
    fmt::print("{}{}", MeasurementsText(record.coverage),
               OmissionsText(verdict, TerminalWidth()));
    if (found.trace) {
      fmt::print("\ncounterexample: {} actions, {}\nreplay it: {}\n",
                 found.trace->actions.size(),
                 model.deviations != 0 || options.order == "depth" || drawn
                     ? "not necessarily the shortest"
                 : options.from ? "the shortest from the starting state"
                                : "the shortest within the bounds",
                 options.subject.CommandFor("replay", path));
    }
    const std::string note =
        FaultModelNote(explore_report::SetupForFaultModel(model, found));
    if (!note.empty()) fmt::print("\n{}\n", Wrapped(note, TerminalWidth()));
  }
  ShowCheckpoint(options, found, complete);
  if (complete && found.counts.beyond == 0 && found.counts.transitions == 0 &&
      drawn == nullptr) {
    return Refuse(
        "the bounds allow no action; raise one, as in --set timeouts=1");
  }
  if (!comparison.message.empty()) {
    fmt::print(stderr, "raftproof explore: {}\n", comparison.message);
  }
  for (const std::string& goal : missed) {
    fmt::print(stderr, "raftproof explore: the goal '{}' was not reached\n",
               goal);
  }
  return verdict.exit_code;
}

int SearchAndReport(Options& options, const CountedModel& model) {
  bool suggested = false;
  const auto watch = [&](const ExploreCounts& counts) {
    suggested = suggested || explore_report::SuggestStateHash(model.searched,
                                                              counts.seconds);
    explore_report::ShowProgress(counts, options.shown_at);
  };
  const auto end_progress = [] {
    if (isatty(STDERR_FILENO) != 0) fmt::print(stderr, "\n");
  };
  if (options.from_runs.seeds != 0) {
    const auto drawn = ExploreFromRuns(options.from_runs, model.searched,
                                       options.explore, watch);
    end_progress();
    if (!drawn) return Refuse(std::string(drawn.error().Text()));
    return Finish(options, model, drawn->total, &*drawn);
  }
  const auto found = Explore(model.searched, options.explore, watch);
  end_progress();
  if (!found) return Refuse(std::string(found.error().Text()));
  // A search that a limit has ended is too slow, however short it was.
  if (!suggested && found->end == Exploration::End::kUndecided) {
    explore_report::SuggestStateHash(model.searched,
                                     std::numeric_limits<double>::max());
  }
  return Finish(options, model, *found);
}

int Run(Options& options, const std::string& command) {
  WatchdogOptions watching = options.subject.WatchdogOptionsFor(options.folder);
  watching.advice.clear();
  watching.limits_only_actions = true;
  Watchdog watchdog(watching);
  watchdog.Watch(
      "the search", command,
      options.subject.watchdog_seconds().value_or(DefaultWatchdogSeconds(0)));
  const auto model = ModelToSearch(options, &abort_requested);
  if (!model) return Refuse(std::string(model.error().Text()));
  if (options.model.empty() && model->searched.deviations != 0) {
    LiftDefaultCaps(options.set, options.explore);
  }
  options.explore.time = Milliseconds(options.seconds);
  options.explore.lists_node_states = options.node_states.has_value();
  options.explore.remembers = !options.without_memo;
  if (options.checkpoint_every) {
    options.explore.checkpoint_every = Milliseconds(*options.checkpoint_every);
  }
  if (options.explore.checkpoint.empty()) {
    options.explore.checkpoint = options.explore.resume;
  }
  const std::string& saved = options.explore.checkpoint;
  if (std::error_code missing;
      std::filesystem::exists(saved, missing) &&
      !std::filesystem::equivalent(saved, options.explore.resume, missing)) {
    return Refuse(fmt::format(
        "--checkpoint: {} exists; continue it with --resume, or remove it",
        saved));
  }
  if (options.checkpoint_every && options.explore.checkpoint.empty()) {
    return Refuse("--checkpoint-every needs --checkpoint");
  }
  options.explore.order =
      options.order == "depth" ? Order::kDepth : Order::kBreadth;
  if (const auto made = MakeOutFolder(options.folder); !made) {
    return Refuse(std::string(made.error().Text()));
  }
  options.explore.interrupted = &stop_requested;
  CatchStopSignals();
  // An exception would count as a panic of the code under test.
  std::set_new_handler([] {
    std::fputs(
        "raftproof explore: undecided: out of memory; a lower --memory ends "
        "the search with a report\n",
        stderr);
    _exit(3);
  });
  return SearchAndReport(options, *model);
}

std::string SetHelp() {
  std::vector<std::string_view> names;
  for (const Bound& bound : Bounds()) names.push_back(bound.name);
  return fmt::format(
      "name=value, as for `run --set`, or a bound: {}. `explain NAME` "
      "describes each",
      fmt::join(names, ", "));
}

void AddStartOptions(CLI::App& explore, Options& options) {
  explore.add_option("--from", options.from,
                     "start from a state of this trace; the bounds count from "
                     "there");
  explore
      .add_option("--step", options.step,
                  "how many actions --from takes; by default all, or "
                  "all before a violation")
      ->check(CLI::Range(uint64_t{0}, uint64_t{1} << 32))
      ->needs("--from");
  explore
      .add_option("--from-runs", options.from_runs.seeds,
                  "search from this many states in which random runs reach "
                  "rare goals; --states limits each search, 20k by default")
      ->transform(Count())
      ->excludes("--from", "--checkpoint", "--resume", "model");
  explore
      .add_option("--seed", options.from_runs.first_seed,
                  "seed of the first state of --from-runs")
      ->capture_default_str()
      ->check([](const std::string& text) {
        return text.starts_with('-') ? "must be 0 or more, not " + text : "";
      })
      ->needs("--from-runs");
}

}  // namespace

void AddExploreCommand(CLI::App& app, int& exit_code,
                       const BackendTable& backends, RandomRun random_run) {
  auto options = std::make_shared<Options>();
  options->from_runs.run = std::move(random_run);
  CLI::App* explore = app.add_subcommand(
      "explore",
      "model-check every schedule within given bounds\n"
      "--set nodes=3 timeouts=1 proposals=1\n"
      "--from-runs 100 --for 1m");
  explore->footer(
      "Exit codes: 0 no violation, 1 a violation, or the goals= or states= of "
      "the model file are not met, 2 bad usage or input, 3 stopped by a limit, "
      "interrupted, or the bounds prevent an election or a requested call or "
      "fault.");
  explore->add_option("model", options->model,
                      "a file of name=value lines, as for --set; optional");
  explore->add_option("--set", options->set, SetHelp());
  explore->add_option("--order", options->order, "search order")
      ->capture_default_str()
      ->check(CLI::IsMember({"breadth", "depth"}));
  explore->add_option("--jobs", options->explore.jobs, "number of threads")
      ->capture_default_str()
      ->check(CLI::Range(uint64_t{1}, uint64_t{256}));
  explore
      ->add_option("--for", options->seconds, "time limit, like 30s, 10m, 2h")
      ->transform(Time());
  explore
      ->add_option("--memory", options->explore.memory,
                   "memory limit, like 500M, 4G")
      ->default_str("4G")
      ->transform(Size());
  explore
      ->add_option("--states", options->explore.states,
                   "state limit, like 500k, 20M")
      ->transform(Count());
  explore
      ->add_option("--transitions", options->explore.transitions,
                   "transition limit, like 50M")
      ->transform(Count());
  explore->add_flag("--without-memo", options->without_memo,
                    "execute every transition; do not cache results");
  explore->add_option(
      "--checkpoint", options->explore.checkpoint,
      "save the search to this file when it is interrupted or reaches a limit");
  explore
      ->add_option("--checkpoint-every", options->checkpoint_every,
                   "also save at this interval, like 60s, 10m")
      ->transform(Time());
  explore->add_option("--resume", options->explore.resume,
                      "continue from this checkpoint and update it; needs the "
                      "same model, order and library");
  AddStartOptions(*explore, *options);
  options->subject.AddTo(*explore, backends);
  options->subject.AddWatchdogTo(*explore);
  explore->get_option("--isolate")
      ->needs("--from-runs")
      ->description("as run --isolate, for the random runs of --from-runs");
  explore
      ->add_option("--node-states", options->node_states,
                   "write the distinct states of single nodes to this file, as "
                   "lines of JSON")
      ->excludes("--from-runs");
  explore->add_option("--out", options->folder, "directory for failing traces")
      ->capture_default_str();
  explore->add_flag("--json", options->json,
                    "print the report as one JSON object");
  SetCommonOptions(*explore, {"--set", "--jobs", "--for", "--states",
                              "--checkpoint", "--resume", "--from", "--step",
                              "--from-runs", "--subject", "--out", "--json"});
  explore->callback([options, explore, &exit_code] {
    exit_code = Run(*options, fmt::format("{} explore {}", ShellWord(Called()),
                                          GivenOptions(*explore)));
  });
}

}  // namespace harness
