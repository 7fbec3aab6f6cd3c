#include "harness/property/rapidcheck_command.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <filesystem>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "harness/action/crash/interrupts.h"
#include "harness/flags/called.h"
#include "harness/flags/plural.h"
#include "harness/flags/shell_word.h"
#include "harness/flags/terminal.h"
#include "harness/flags/units.h"
#include "harness/property/schedule_property.h"
#include "harness/run/campaign_report.h"
#include "harness/trace/backend_flags_command.h"
#include "harness/trace/files.h"
#include "harness/trace/trace.h"
#include "harness/trace/verdict/record_json_command.h"
#include "harness/trace/watchdog.h"
#include "harness/view/subject_words.h"

namespace harness {
namespace {

// The node then has about the share of time that it has in a campaign.
constexpr uint64_t kNodeOneIn = 8;

struct Options {
  uint64_t seed = 1;
  // Limits. 0: none.
  uint64_t runs = 0;
  uint64_t actions = 0;
  double seconds = 0;
  std::string folder = "out";
  std::vector<std::string> set;
  bool json = false;
  BackendFlags backend;
  SubjectSettings settings;
};

struct Searched {
  SearchRecord record;
  uint64_t runs = 0;
  uint64_t actions = 0;
  std::optional<Counterexample> found;  // In the last run.
};

std::string CommandOf(const Options& options, uint64_t seed) {
  std::string text = fmt::format("{} rapidcheck --seed {} --runs 1",
                                 ShellWord(Called()), seed);
  for (const std::string& one : options.set) text += " --set " + ShellWord(one);
  if (const auto seconds = options.backend.watchdog_seconds())
    text += fmt::format(" --watchdog {}", *seconds);
  return text + options.backend.AsArguments() +
         SettingsArguments(options.settings);
}

// The usual one, and then the occasional one if the search has one.
raft::Result<std::vector<ScheduleSpace>> OpenSpaces(Options& options) {
  std::vector<ScheduleSpace> spaces;
  for (const OpenBackend& open :
       {options.backend.Select({}, options.set, &abort_requested),
        options.set.empty() ? options.backend.occasional() : nullptr}) {
    if (open == nullptr) continue;
    const auto backend = open();
    if (!backend) return std::unexpected(backend.error());
    if (options.settings.isolation_ms != 0)
      (*backend)->StopWhen(&stop_requested);
    Random random(options.seed);
    const auto drawn =
        spaces.emplace_back(*backend, options.set, options.settings)
            .DrawCluster(random);
    if (!drawn) return std::unexpected(drawn.error());
  }
  return spaces;
}

raft::Result<void> Search(Options& options, Searched& searched) {
  using Clock = std::chrono::steady_clock;
  constexpr std::chrono::seconds kProgressEvery(10);
  auto spaces = OpenSpaces(options);
  if (!spaces) return std::unexpected(spaces.error());
  if (auto made = MakeOutFolder(options.folder); !made) return made;
  Clock::time_point shown = Clock::now();
  const Clock::time_point end = shown + Milliseconds(options.seconds);
  const auto has_time = [&] {
    return !stop_requested && (options.seconds == 0 || Clock::now() < end);
  };
  SearchRecord& record = searched.record;
  record =
      BeginRecord(spaces->front().backend(), options.settings, options.set);
  Watchdog watchdog(options.backend.WatchdogOptionsFor(options.folder));
  while (!searched.found && record.nondeterminism.empty() && has_time() &&
         (options.runs == 0 || searched.runs < options.runs) &&
         (options.actions == 0 || searched.actions < options.actions)) {
    const uint64_t seed = options.seed + searched.runs;
    watchdog.Watch("the case", CommandOf(options, seed),
                   options.backend.watchdog_seconds().value_or(
                       DefaultWatchdogSeconds(kPlannedSteps)));
    const raft::Result<CaseResult> result = CheckCase(
        seed % kNodeOneIn == 0 ? spaces->back() : spaces->front(), seed,
        ChecksDeterminism(spaces->front().backend(), searched.runs + 1),
        has_time);
    if (!result) return std::unexpected(result.error());
    ++searched.runs;
    searched.actions += result->coverage.actions;
    record.coverage.Add(result->coverage);
    record.nondeterminism = result->nondeterminism;
    if (result->counterexample) ++record.violations;
    searched.found = result->counterexample;
    if (Clock::now() - shown < kProgressEvery) continue;
    shown = Clock::now();
    fmt::print(stderr, "{} runs  {} actions\n", searched.runs,
               searched.actions);
  }
  record.stopped.clear();
  return {};
}

// harness/campaign/engines/properties.py reads the JSON form.
raft::Result<void> Report(const Options& options, const Searched& searched) {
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
  if (const auto& found = searched.found) {
    const invariants::Violation& violation = found->violation;
    const uint64_t seed = options.seed + searched.runs - 1;
    const std::string path = fmt::format("{}/{}-{}.textproto", options.folder,
                                         violation.invariant, seed);
    fmt::print(stderr, "shrunk from {} steps to\n{}", found->generated_steps,
               ToText(found->schedule));
    if (auto written = WriteTrace(path, found->trace); !written) return written;
    json["violation"] = {{"signature", SignatureOf(violation)},
                         {"evidence", violation.evidence},
                         {"seed", seed},
                         {"inside_atlas", InsideAtlas(found->trace.setup)},
                         {"trace", std::filesystem::absolute(path).string()}};
    text += fmt::format(
        "{} with seed {}: {}\nsignature: {}\nrun it again: {}\n",
        Bad(violation.invariant + " violated"), seed, violation.evidence,
        SignatureOf(violation), CommandOf(options, seed));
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
  if (options.runs == 0 && options.actions == 0 && options.seconds == 0)
    options.runs = 1000;
  options.backend.ApplyTo(options.settings);
  CatchStopSignals();
  Searched searched;
  raft::Result<void> done = Search(options, searched);
  if (stop_requested) searched.record.stopped = "the search was interrupted";
  if (done || done.error().code == raft::ErrorCode::kStopped)
    done = Report(options, searched);
  if (!done) {
    fmt::print(stderr, "raftproof rapidcheck: {}\n", done.error().Text());
    return 2;
  }
  return Judge(searched.record).exit_code;
}

}  // namespace

void AddRapidCheckCommand(CLI::App& app, int& exit_code,
                          const BackendTable& backends) {
  const auto options = std::make_shared<Options>();
  CLI::App* const command = app.add_subcommand(
      "rapidcheck", "check schedules that RapidCheck generates and shrinks");
  command->footer(
      "It stops at the first violation.\nExit codes: 0 no violation, 1 a "
      "violation, 2 bad usage or input, 3 interrupted or inconclusive.");
  command->add_option("--seed", options->seed, "seed of the first case")
      ->capture_default_str()
      ->check([](const std::string& text) {
        return text.starts_with('-') ? "must be 0 or more, not " + text : "";
      });
  command
      ->add_option("--runs", options->runs,
                   "number of cases; default 1000 if no other limit is given")
      ->transform(Count());
  command->add_option("--actions", options->actions, "action limit, like 20M")
      ->transform(Count());
  command->add_option("--for", options->seconds, "time limit, like 30s")
      ->transform(Time());
  command->add_option("--set", options->set, "name=value, as for run --set");
  options->backend.AddTo(*command, backends);
  options->backend.AddWatchdogTo(*command);
  command->add_option("--out", options->folder, "directory for a failing trace")
      ->capture_default_str();
  command->add_flag("--json", options->json,
                    "print the report as one JSON object");
  command->callback([options, &exit_code] { exit_code = Run(*options); });
}

}  // namespace harness
