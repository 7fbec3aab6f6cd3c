#include "harness/explore/explore_command.h"

#include <fmt/format.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <atomic>
#include <csignal>
#include <cstdio>
#include <filesystem>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "harness/explore/explore.h"
#include "harness/explore/model.h"
#include "harness/explore/state_count.h"
#include "harness/explore/state_set.h"
#include "harness/flags/assignments.h"
#include "harness/flags/called.h"
#include "harness/flags/help_item.h"
#include "harness/flags/terminal.h"
#include "harness/flags/units.h"
#include "harness/flags/wrap.h"
#include "harness/trace/trace.h"
#include "harness/world/named_values.h"

namespace harness {
namespace {

std::atomic<bool> interrupted = false;

struct Options {
  ExploreOptions explore;
  std::string model;
  std::vector<std::string> set;
  double seconds = 0;                      // 0 for as long as it takes.
  std::optional<double> checkpoint_every;  // Seconds.
  std::string order = "breadth";
  std::string folder = "out";
  bool json = false;
  bool without_memo = false;
  double shown_at = 0;  // When progress was shown last, in seconds.
};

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

void ShowReport(const Model& model, const Exploration& found) {
  const ExploreCounts& c = found.counts;
  const auto states = static_cast<double>(c.states);
  fmt::print("{}\n", Verdict(found));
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
  if (model.settle != 0) {
    fmt::print("{:<34} passed from {} states (one in {} sampled)\n", "liveness",
               c.settled, model.settle);
  }
  std::string_view title = "coverage goals reached";
  for (size_t i = 0; i < invariants::kMilestones; ++i) {
    const auto milestone = static_cast<invariants::Milestone>(i);
    if (found.milestones.Count(milestone) == 0) continue;
    fmt::print("{:<34} {}\n", std::exchange(title, ""),
               invariants::Name(milestone));
  }
}

// Every model has jitter=off, which matters only for a liveness violation.
Setup SetupForFaultModel(const Model& model, const Exploration& found) {
  Setup setup = model.setup;
  setup.jitter =
      !found.trace || found.trace->violation->invariant != "progress";
  return setup;
}

void ShowJson(const Model& model, const Exploration& found,
              const std::string& trace,
              const std::vector<std::string>& missed_goals) {
  const ExploreCounts& c = found.counts;
  nlohmann::json report = {
      {"verdict", found.end == Exploration::End::kAll    ? "all"
                  : found.end == Exploration::End::kFell ? "fell"
                                                         : "undecided"},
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
      {"missed_goals", missed_goals},
      {"levels", found.levels}};
  if (found.trace) {
    report["violation"] = {{"invariant", found.trace->violation->invariant},
                           {"evidence", found.trace->violation->evidence}};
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
  fmt::print("{}\n", report.dump(-1, ' ', false,
                                 nlohmann::json::error_handler_t::replace));
}

int Refuse(const std::string& why) {
  fmt::print(stderr, "raftproof explore: {}\n", why);
  return 2;
}

// How to go on with what is unfinished.
void ShowCheckpoint(const Options& options, const Exploration& found) {
  const std::string& path = options.explore.checkpoint;
  if (!found.checkpoint_failed.empty()) {
    fmt::print(stderr, "raftproof explore: --checkpoint: {}\n",
               found.checkpoint_failed);
  } else if (!options.json && !path.empty() &&
             found.end == Exploration::End::kUndecided) {
    fmt::print("to continue, repeat the command with --resume {}\n", path);
  }
}

// What is stored, and the trace; then the exit code.
int Finish(const Options& options, const CountedModel& counted,
           const Exploration& found) {
  const Model& model = counted.searched;
  std::string path;
  if (found.trace) {
    path = fmt::format("{}/explored-{}.textproto", options.folder,
                       found.trace->violation->invariant);
    if (const auto written = WriteTrace(path, *found.trace); !written) {
      return Refuse(std::string(written.error().Text()));
    }
  }
  const std::vector<std::string> missed = MissedGoals(counted, found);
  if (options.json) {
    ShowJson(model, found, path, missed);
  } else {
    ShowReport(model, found);
    if (found.trace) {
      fmt::print("counterexample: {} actions, {}\nreplay it: {} replay {}\n",
                 found.trace->actions.size(),
                 model.deviations != 0 || options.order == "depth"
                     ? "not necessarily the shortest"
                     : "the shortest within the bounds",
                 Called(), path);
    }
    const std::string note = FaultModelNote(SetupForFaultModel(model, found));
    if (!note.empty()) fmt::print("\n{}\n", Wrapped(note, TerminalWidth()));
  }
  ShowCheckpoint(options, found);
  if (found.end == Exploration::End::kAll && found.counts.transitions == 0) {
    return Refuse(
        "the bounds allow no action; raise one, as in --set timeouts=1");
  }
  if (found.end == Exploration::End::kFell) return 1;
  if (found.end == Exploration::End::kUndecided) return 3;
  const CountComparison comparison = CompareCount(counted, found);
  if (!comparison.message.empty()) {
    fmt::print(stderr, "raftproof explore: {}\n", comparison.message);
  }
  for (const std::string& goal : missed) {
    fmt::print(stderr, "raftproof explore: the goal '{}' was not reached\n",
               goal);
  }
  return comparison.fails || !missed.empty() ? 1 : 0;
}

// What is wrong with the names of --set, in a line.
std::string WrongSetting(const Options& options) {
  std::vector<std::string_view> names = {"states", "semantics", "fall_depth",
                                         "falls", "bug", "goals"};
  for (const Bound& bound : Bounds()) names.push_back(bound.name);
  for (const SetupField& field : SetupFields()) names.push_back(field.name);
  return WrongNames(options.set, names);
}

int Run(Options& options) {
  if (const std::string wrong = WrongSetting(options); !wrong.empty()) {
    return Refuse("--set: " + wrong);
  }
  const auto model = ReadCountedModel(options.model, options.set);
  if (!model) return Refuse(std::string(model.error().Text()));
  options.explore.time = Milliseconds(options.seconds);
  options.explore.remembers = !options.without_memo;
  if (options.checkpoint_every) {
    options.explore.checkpoint_every = Milliseconds(*options.checkpoint_every);
  }
  if (options.explore.checkpoint.empty()) {
    options.explore.checkpoint = options.explore.resume;
  }
  if (options.checkpoint_every && options.explore.checkpoint.empty()) {
    return Refuse("--checkpoint-every needs --checkpoint");
  }
  options.explore.order =
      options.order == "depth" ? Order::kDepth : Order::kBreadth;
  std::error_code failed;
  std::filesystem::create_directories(options.folder, failed);
  if (failed) {
    return Refuse("--out: " + options.folder + ": " + failed.message());
  }
  options.explore.interrupted = &interrupted;
  std::signal(SIGINT, [](int) { interrupted = true; });
  std::signal(SIGTERM, [](int) { interrupted = true; });
  const auto found =
      Explore(model->searched, options.explore,
              [&](const ExploreCounts& counts) {
                ShowProgress(counts, options.shown_at);
              });
  if (isatty(STDERR_FILENO) != 0) fmt::print(stderr, "\n");
  if (!found) return Refuse(std::string(found.error().Text()));
  return Finish(options, *model, *found);
}

std::string SetHelp() {
  std::string text = "name=value, as in a model file. The bounds are:";
  for (const Bound& bound : Bounds()) {
    const std::string choices = ListChoices(bound.names);
    text += HelpItem(fmt::format("{} ({}{}{})", bound.name, bound.help,
                                 choices.empty() ? "" : ": ", choices));
  }
  return text + "\nThe settings of run --set are accepted too.";
}

}  // namespace

void AddExploreCommand(CLI::App& app, int& exit_code) {
  auto options = std::make_shared<Options>();
  CLI::App* explore = app.add_subcommand(
      "explore", "model-check every schedule within given bounds");
  explore->footer(
      "Exit codes: 0 no violation, 1 a violation, a missed goal of goals= or "
      "a state count that differs "
      "from states=, 2 bad usage or input, 3 stopped by a limit or "
      "interrupted. A differing count is only a warning if the file's "
      "semantics= is missing or from another version. The file's count is "
      "not compared if --set changes the states that are searched.");
  explore->add_option("model", options->model,
                      "a model file, as in corpus/models; optional");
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
  explore->add_option("--out", options->folder, "directory for failing traces")
      ->capture_default_str();
  explore->add_flag("--json", options->json,
                    "print the report as one JSON object");
  explore->callback([options, &exit_code] { exit_code = Run(*options); });
}

}  // namespace harness
