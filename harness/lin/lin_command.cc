#include "harness/lin/lin_command.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdio>
#include <memory>
#include <new>
#include <optional>
#include <string>
#include <vector>

#include "harness/flags/help.h"
#include "harness/flags/memory_limit.h"
#include "harness/flags/units.h"
#include "harness/lin/check_history.h"
#include "harness/lin/formats/unicode.h"
#include "harness/lin/in_order.h"
#include "harness/lin/progress_meter.h"
#include "harness/lin/report/history_page.h"
#include "harness/lin/report/junit.h"
#include "harness/lin/report/verdict.h"
#include "harness/lin/rule_options.h"
#include "harness/trace/files.h"

namespace harness {
namespace {

using Json = nlohmann::ordered_json;

struct Options {
  std::vector<std::string> files;
  Rules rules;
  std::string html;
  std::string junit;
  bool join = false;
  bool json = false;
  bool order = false;
  uint64_t steps = lin::Budget{}.steps;
  uint64_t bytes = lin::Budget{}.bytes;
  std::optional<uint64_t> process_bytes;
  double seconds = 0;  // 0: no limit.
};

// The worse of two exit codes.
int Worse(int a, int b) {
  constexpr std::array<int, 4> kRanks = {0, 2, 3, 1};  // By exit code.
  return kRanks[static_cast<size_t>(a)] >= kRanks[static_cast<size_t>(b)] ? a
                                                                          : b;
}

// What is to be said about one history.
struct Said {
  std::string out;
  std::string error;  // For people, on the standard error.
  Json json;
  std::string junit;
  int exit_code = 0;
  bool fails_with_one_client = false;
};

class Command {
 public:
  explicit Command(const Options& options) : options_(options) {
    if (options.join) {
      histories_.push_back(options.files);
    } else {
      for (const std::string& file : options.files) {
        histories_.push_back({file});
      }
    }
  }

  int Run() {
    if (!options_.html.empty() && histories_.size() != 1) {
      return Complain(
          "--html needs a single history: pass one file, or use --join");
    }
    if (std::count(options_.files.begin(), options_.files.end(), "-") > 1) {
      return Complain("standard input can be read only once");
    }
    for (const std::string& report : {options_.html, options_.junit}) {
      const auto free = MayHoldAReport(report);
      if (!free) return Complain(std::string(free.error().Text()));
    }
    Json results = Json::array();
    std::vector<std::string> cases;
    int exit_code = 0;
    size_t lone_failures = 0;
    LimitMemory(options_.process_bytes);
    if (options_.seconds > 0) {
      deadline_ = ProgressMeter::Clock::now() + Milliseconds(options_.seconds);
    }
    // Under a tight limit, histories in parallel would starve each other.
    constexpr uint64_t kParallelBytesMin = uint64_t{4} << 30;
    ForEachInOrder<Said>(
        histories_.size(), [&](size_t i) { return Check(histories_[i]); },
        [&](Said said) {
          std::fputs(said.error.c_str(), stderr);
          if (!options_.json) std::fputs(said.out.c_str(), stdout);
          exit_code = Worse(exit_code, said.exit_code);
          if (said.fails_with_one_client) ++lone_failures;
          if (options_.json) results.push_back(std::move(said.json));
          cases.push_back(std::move(said.junit));
        },
        /*in_parallel=*/MemoryLeft() >= kParallelBytesMin);
    if (lone_failures != 0 && histories_.size() > 1) {
      fmt::print(stderr,
                 "raftproof lin: each file was checked alone, and {} failed "
                 "with only one client; "
                 "if the files record one test, pass --join\n",
                 lone_failures);
    }
    if (options_.json) {
      std::fputs((Json{{"files", std::move(results)}}.dump(
                      -1, ' ', false, Json::error_handler_t::replace) +
                  "\n")
                     .c_str(),
                 stdout);
    }
    if (options_.junit.empty()) return exit_code;
    const auto written = WriteFile(options_.junit, JunitFile(cases));
    return written ? exit_code : Complain(written.error().Text());
  }

 private:
  static int Complain(std::string_view what) {
    fmt::print(stderr, "raftproof lin: {}\n", what);
    return 2;
  }

  static Said Wrong(const std::string& name, const raft::Error& error) {
    Said said;
    said.error =
        fmt::format("raftproof lin: {}\n", Printable(error.Text(), kWholeText));
    said.json = {{"file", name}, {"error", std::string(error.Text())}};
    said.junit = JunitError(name, error.Text());
    said.exit_code = 2;
    return said;
  }

  raft::Result<Verdict> Decide(const std::vector<std::string>& files) const {
    using Style = ProgressMeter::Style;
    // A line that is overwritten is for one history at a time.
    const bool overwrites =
        histories_.size() == 1 && isatty(STDERR_FILENO) != 0;
    ProgressMeter meter(Printable(HistoryName(files), kWholeText),
                        overwrites  ? Style::kTerminal
                        : deadline_ ? Style::kLines
                                    : Style::kSilent,
                        deadline_);
    Rules rules = options_.rules;
    rules.limits.progress = [&](uint64_t bytes) {
      meter.Report(bytes >> 20, "MiB read");
    };
    lin::Budget budget;
    budget.steps = options_.steps;
    budget.bytes = options_.bytes;
    budget.progress = [&](uint64_t steps, lin::Time) {
      meter.Report(steps, "states searched");
    };
    return CheckHistory(files, rules, budget);
  }

  Said Check(const std::vector<std::string>& files) const {
    const std::string name = HistoryName(files);
    try {
      const auto verdict = Decide(files);
      return verdict ? Describe(*verdict) : Wrong(name, verdict.error());
    } catch (const std::bad_alloc&) {
      return Wrong(name, OutOfMemory(name));
    }
  }

  Said Describe(const Verdict& verdict) const {
    if (!options_.html.empty()) {
      const auto written = WriteFile(options_.html, HistoryPage(verdict));
      if (!written) return Wrong(verdict.name, written.error());
    }
    Said said;
    if (options_.json) {
      said.json = InJson(verdict, options_.order);
    } else {
      said.out = InText(verdict);
    }
    if (!options_.junit.empty()) said.junit = JunitCases(verdict);
    said.exit_code = ExitCodeOf(verdict);
    const auto& operations = verdict.loaded.history.operations;
    said.fails_with_one_client =
        said.exit_code == 1 &&
        std::ranges::all_of(operations, [&](const lin::Operation& one) {
          return one.process == operations.front().process;
        });
    return said;
  }

  const Options& options_;
  std::vector<std::vector<std::string>> histories_;
  std::optional<ProgressMeter::Clock::time_point> deadline_;
};

void AddBudgetOptions(CLI::App& lin, Options& options) {
  lin.add_option("--budget", options.steps,
                 "maximum number of states to search per history")
      ->capture_default_str()
      ->transform(Count());
  lin.add_option("--memory", options.bytes,
                 "memory limit of the search, such as 500M or 4G")
      ->default_str("1G")
      ->transform(Size());
  lin.add_option("--max-memory", options.process_bytes,
                 "memory limit of the process (default: the available memory)")
      ->transform(Size());
  lin.add_option("--for", options.seconds,
                 "time limit of the command, such as 30s or 10m; progress goes "
                 "to standard error")
      ->transform(Time());
}

}  // namespace

void AddLinCommand(CLI::App& app, int& exit_code) {
  auto options = std::make_shared<Options>();
  CLI::App* lin =
      app.add_subcommand("lin",
                         "check histories of any system for linearizability\n"
                         "history.edn --html timeline.html\n"
                         "--join client1.jsonl client2.jsonl --strict");
  lin->add_option("files", options->files,
                  "history files, - for standard input, or the directory of a "
                  "Jepsen run or of a report of etcd's robustness tests")
      ->required();
  AddRuleOptions(*lin, options->rules);
  lin->add_flag("--join", options->join,
                "merge all files into one history, by timestamp");
  lin->add_option(
      "--html", options->html,
      "write an interactive timeline of one history to this HTML file");
  lin->add_flag("--json", options->json,
                "print the verdicts as one JSON object");
  lin->add_option(
      "--junit", options->junit,
      "write the verdicts to this JUnit XML file, one test case per key");
  lin->add_flag(
      "--order", options->order,
      "with --json: include the linearizations (of a prefix, if undecided)");
  AddBudgetOptions(*lin, *options);
  SetCommonOptions(
      *lin, {"--model", "--initial", "--strict", "--fields", "--types",
             "--functions", "--join", "--html", "--json", "--junit", "--for"});
  lin->footer(
      "Input formats: docs/history-formats.md.\n"
      "Exit codes: 0 linearizable, 1 not linearizable, 2 bad usage or input, 3 "
      "undecided (a limit was reached, or there is nothing to check). With "
      "several histories, 2 takes precedence over 1, and 1 over 3.");
  lin->callback([options, &exit_code] { exit_code = Command(*options).Run(); });
}

}  // namespace harness
