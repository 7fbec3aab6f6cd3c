#include "harness/property/rapidcheck_command.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <filesystem>
#include <functional>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>

#include "harness/action/crash/interrupts.h"
#include "harness/flags/called.h"
#include "harness/flags/help.h"
#include "harness/flags/plural.h"
#include "harness/flags/printable_length.h"
#include "harness/flags/shell_word.h"
#include "harness/flags/terminal.h"
#include "harness/flags/units.h"
#include "harness/property/schedule_property.h"
#include "harness/run/calls_engine.h"
#include "harness/run/campaign.h"
#include "harness/run/campaign_report.h"
#include "harness/run/subject_search.h"
#include "harness/trace/backend_flags_command.h"
#include "harness/trace/files.h"
#include "harness/trace/trace.h"
#include "harness/trace/verdict/record_json_command.h"
#include "harness/trace/watchdog.h"
#include "harness/view/subject_words.h"

namespace harness {
namespace {

using Clock = std::chrono::steady_clock;

// The node then has about the share of time that it has in a campaign.
constexpr uint64_t kNodeOneIn = 8;

struct Options {
  CampaignSpec spec;
  double seconds = 0;  // 0: no limit.
  std::string folder = "out";
  bool json = false;
  bool no_minimize = false;
  BackendFlags backend;
};

std::string CommandOf(const Options& options, uint64_t seed) {
  const RunSpec& first = options.spec.first;
  std::string text = fmt::format("{} rapidcheck --seed {} --runs 1",
                                 ShellWord(Called()), seed);
  for (const std::string& one : first.pinned)
    text += " --set " + ShellWord(one);
  if (const auto seconds = options.backend.watchdog_seconds())
    text += fmt::format(" --watchdog {}", *seconds);
  return text + options.backend.AsArguments() +
         SettingsArguments(first.settings);
}

RunResult RunOf(CaseResult checked) {
  RunResult run;
  run.strategy = "rapidcheck";
  run.record.actions = checked.coverage.actions;
  run.coverage = std::move(checked.coverage);
  run.repetition.nondeterminism = std::move(checked.nondeterminism);
  run.cut_short = stop_requested;
  if (auto& found = checked.counterexample) {
    fmt::print(stderr, "shrunk from {} steps to\n{}", found->generated_steps,
               ToText(found->schedule));
    run.violation = std::move(found->violation);
    run.trace = std::move(found->trace);
  }
  return run;
}

// RapidCheck generates one case from each seed, and shrinks it if it fails.
MakeRun Cases(const RunSpec& first, const std::function<bool()>& has_time,
              const std::shared_ptr<Backend>& backend) {
  if (first.settings.isolation_ms != 0) backend->StopWhen(&stop_requested);
  return [space = std::make_shared<ScheduleSpace>(backend, first.pinned,
                                                  first.settings),
          has_time, cases = uint64_t{0}](
             const RunSpec& run,
             const std::atomic<bool>*) mutable -> raft::Result<RunResult> {
    raft::Result<CaseResult> checked =
        CheckCase(*space, run.seed,
                  ChecksDeterminism(space->backend(), ++cases), has_time);
    if (!checked) return std::unexpected(checked.error());
    return RunOf(*std::move(checked));
  };
}

void CompleteSpec(Options& options) {
  CampaignSpec& spec = options.spec;
  RunSpec& first = spec.first;
  options.backend.ApplyTo(first.settings);
  first.only = kOnlyClusters;
  spec.time = Milliseconds(options.seconds);
  if (spec.runs == 0 && spec.actions == 0 && options.seconds == 0)
    spec.runs = 1000;
  spec.until_violation = true;
  spec.interrupted = &stop_requested;
  spec.requires_goals = false;
  spec.watched = true;
  spec.watchdog_seconds = options.backend.watchdog_seconds();
  spec.watchdog = options.backend.WatchdogOptionsFor(options.folder);
  spec.watchdog.prints_long_commands = options.json;  // For a campaign.
  spec.command_of = [&options](const RunSpec& run) {
    return CommandOf(options, run.seed);
  };
  spec.backends = {
      .usual = options.backend.Select({}, first.pinned, &abort_requested),
      .occasional =
          first.pinned.empty() ? options.backend.occasional() : nullptr,
      .one_in = kNodeOneIn};
  const auto has_time = [&options, &spec, end = Clock::now() + spec.time] {
    return !options.no_minimize && !stop_requested &&
           (spec.time.count() == 0 || Clock::now() < end);
  };
  spec.source = std::bind_front(Cases, first, has_time);
}

raft::Result<CampaignResult> Search(const Options& options) {
  constexpr double kProgressSeconds = 10;
  if (auto made = MakeOutFolder(options.folder); !made)
    return std::unexpected(made.error());
  double shown_at = 0;
  raft::Result<CampaignResult> result = RunCampaign(
      options.spec, [](const Fallen&) {},
      [&shown_at](const CampaignResult& so_far) {
        if (so_far.seconds < shown_at + kProgressSeconds) return;
        shown_at = so_far.seconds;
        fmt::print(stderr, "{} runs  {} actions\n", so_far.runs,
                   so_far.actions);
      });
  if (result || result.error().code != raft::ErrorCode::kStopped) return result;
  CampaignResult unfinished;
  unfinished.record.stopped = "the search was interrupted";
  return unfinished;
}

// harness/campaign/engines/properties.py reads the JSON form.
raft::Result<void> Report(const Options& options,
                          const CampaignResult& searched) {
  const SearchRecord& record = searched.record;
  const SearchVerdict verdict = Judge(record);
  nlohmann::json json = {{"runs", searched.runs},
                         {"actions", searched.actions},
                         {"nondeterminism", nullptr},
                         {"violation", nullptr}};
  std::string text =
      fmt::format("{} in {}\n", Plural(searched.actions, "action"),
                  Plural(searched.runs, "run"));
  text += MeasurementsText(record.coverage) +
          OmissionsText(verdict, TerminalWidth()) + "\n";
  if (!record.nondeterminism.empty()) {
    json["nondeterminism"] = record.nondeterminism;
    text += record.nondeterminism + "\n";
  }
  if (!searched.fallen.empty()) {
    const Fallen* const found = &searched.fallen.front();
    const invariants::Violation& violation = found->violation;
    const uint64_t seed = found->seed;
    const std::string path = PathOf(options.folder, *found);
    if (auto written = WriteTrace(path, found->trace); !written) return written;
    json["violation"] = {
        {"signature", SignatureOf(violation)},
        {"evidence", violation.evidence},
        {"seed", seed},
        {"outside_fault_model", OutsideFaultModel(found->trace.setup)},
        {"trace", std::filesystem::absolute(path).string()}};
    text += fmt::format("{} with seed {}: {}\nsignature: {}\n",
                        Bad(violation.invariant + " violated"), seed,
                        violation.evidence, SignatureOf(violation));
    if (const std::string again = CommandOf(options, seed);
        IsShortCommand(again)) {
      text += "run it again: " + again + "\n";
    }
    text += found->trace.violation
                ? fmt::format("minimize it: {}\n",
                              options.backend.CommandFor("minimize", path))
                : "not reproducible: it did not recur in a replay\n";
    const std::string note = FaultModelNote(found->trace.setup);
    if (!note.empty()) text += note + "\n";
  } else {
    if (stop_requested) text += Bad("INTERRUPTED") + "\n";
    text += VerdictLine(verdict);
  }
  AddRecord(record, json);
  if (options.json) {
    PrintJson(json);
  } else {
    fmt::print("{}", text);
  }
  return {};
}

int Run(Options& options) {
  CompleteSpec(options);
  CatchStopSignals();
  const raft::Result<CampaignResult> searched = Search(options);
  const raft::Result<void> done =
      searched ? Report(options, *searched) : std::unexpected(searched.error());
  if (!done) {
    fmt::print(stderr, "raftproof rapidcheck: {}\n", done.error().Text());
    return 2;
  }
  return Judge(searched->record).exit_code;
}

}  // namespace

void AddRapidCheckCommand(CLI::App& app, int& exit_code,
                          const BackendTable& backends) {
  const auto options = std::make_shared<Options>();
  CLI::App* const command = app.add_subcommand(
      "rapidcheck",
      "check schedules that RapidCheck generates and shrinks\n"
      "--runs 10k");
  command->footer(
      "It stops at the first violation.\nExit codes: 0 no violation, 1 a "
      "violation, 2 bad usage or input, 3 interrupted or inconclusive.");
  command
      ->add_option("--seed", options->spec.first.seed, "seed of the first case")
      ->capture_default_str()
      ->check([](const std::string& text) {
        return text.starts_with('-') ? "must be 0 or more, not " + text : "";
      });
  command
      ->add_option("--runs", options->spec.runs,
                   "number of cases; default 1000 if no other limit is given")
      ->transform(Count());
  command
      ->add_option("--actions", options->spec.actions, "action limit, like 20M")
      ->transform(Count());
  command->add_option("--for", options->seconds, "time limit, like 30s")
      ->transform(Time());
  command->add_option("--set", options->spec.first.pinned,
                      "name=value, as for run --set");
  options->backend.AddTo(*command, backends);
  options->backend.AddWatchdogTo(*command);
  if (backends.standard == nullptr)
    AddAllowConstantResults(*command, options->spec);
  command->add_option("--out", options->folder, "directory for a failing trace")
      ->capture_default_str();
  command->add_flag("--no-minimize", options->no_minimize,
                    "do not shrink a failing schedule");
  command->add_flag("--json", options->json,
                    "print the report as one JSON object");
  SetCommonOptions(*command, {"--seed", "--runs", "--for", "--set", "--subject",
                              "--out", "--json"});
  command->callback([options, &exit_code] { exit_code = Run(*options); });
}

}  // namespace harness
