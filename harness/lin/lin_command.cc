#include "harness/lin/lin_command.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdio>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/flags/assignments.h"
#include "harness/flags/units.h"
#include "harness/lin/etcd_order.h"
#include "harness/lin/history_page.h"
#include "harness/lin/in_order.h"
#include "harness/lin/junit.h"
#include "harness/lin/read_history.h"
#include "harness/lin/verdict.h"
#include "harness/trace/files.h"
#include "invariants/linearizability/model.h"
#include "invariants/linearizability/shrink.h"

namespace harness {
namespace {

using Json = nlohmann::ordered_json;

struct Options {
  std::vector<std::string> files;
  Rules rules;
  std::vector<std::string> fields;
  std::string html;
  std::string junit;
  bool join = false;
  bool json = false;
  bool order = false;
  uint64_t steps = lin::Budget{}.steps;
  uint64_t bytes = lin::Budget{}.bytes;
};

// What can be named with --fields.
constexpr auto kFields = std::to_array<std::string_view>(
    {"process", "type", "f", "key", "value", "expected", "new", "output",
     "exists", "ok", "error", "time", "call", "return"});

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
    Json results = Json::array();
    std::vector<std::string> cases;
    int exit_code = 0;
    // A page that shows how far it is is for one history at a time.
    const bool tells = histories_.size() == 1 && isatty(STDERR_FILENO) != 0;
    ForEachInOrder<Said>(
        histories_.size(),
        [&](size_t i) { return Check(histories_[i], tells); },
        [&](Said said) {
          std::fputs(said.error.c_str(), stderr);
          if (!options_.json) std::fputs(said.out.c_str(), stdout);
          exit_code = Worse(exit_code, said.exit_code);
          if (options_.json) results.push_back(std::move(said.json));
          cases.push_back(std::move(said.junit));
        });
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
    said.error = fmt::format("raftproof lin: {}\n", error.Text());
    said.json = {{"file", name}, {"error", std::string(error.Text())}};
    said.junit = JunitError(name, error.Text());
    said.exit_code = 2;
    return said;
  }

  Said Check(const std::vector<std::string>& files, bool tells) const {
    using Clock = std::chrono::steady_clock;
    const Clock::time_point begin = Clock::now();
    Verdict verdict;
    verdict.name = files.size() == 1 ? files[0]
                                     : fmt::format("{} and {} more", files[0],
                                                   files.size() - 1);
    auto loaded = ReadHistory(files, options_.rules);
    if (!loaded) return Wrong(verdict.name, loaded.error());
    verdict.loaded = *std::move(loaded);
    verdict.model = lin::FindModel(verdict.loaded.model);
    verdict.nothing = WhyNothing(verdict.loaded);
    if (verdict.nothing.empty()) Decide(verdict, tells);
    verdict.seconds =
        std::chrono::duration<double>(Clock::now() - begin).count();
    if (!options_.html.empty()) {
      const auto written = WriteFile(
          options_.html,
          HistoryPage(verdict.name, verdict.loaded.history, *verdict.model,
                      verdict.report, verdict.nothing));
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
    return said;
  }

  void Decide(Verdict& verdict, bool tells) const {
    lin::Budget budget;
    budget.steps = options_.steps;
    budget.bytes = options_.bytes;
    bool told = false;
    if (tells) {
      budget.progress = [&](uint64_t steps, lin::Time) {
        fmt::print(stderr, "\r{}: {} states searched ", verdict.name, steps);
        std::fflush(stderr);
        told = true;
      };
    }
    lin::History& history = verdict.loaded.history;
    std::vector<uint32_t> hint;
    if (verdict.loaded.model == "etcd") {
      hint = OrderByRevision(history, *verdict.model);
    }
    verdict.report = lin::Check(history, *verdict.model, budget, hint);
    if (told) fmt::print(stderr, "\r\033[K");
    // One conflict may take seconds to make small; all of many keys may not.
    constexpr uint64_t kEach = lin::kShrinkSteps;
    constexpr uint64_t kHurried = kEach / 4;
    uint64_t left = 10 * kEach;
    for (lin::PartReport& part : verdict.report.parts) {
      left -= std::min(left, lin::Shrink(history, *verdict.model, part.part,
                                         part.finding,
                                         left > kEach ? kEach : kHurried));
    }
  }

  const Options& options_;
  std::vector<std::vector<std::string>> histories_;
};

// How a file is to be read.
void AddRules(CLI::App& lin, const std::shared_ptr<Options>& options) {
  Rules& rules = options->rules;
  std::vector<std::string> models;
  for (const lin::Model& model : lin::Models()) models.emplace_back(model.name);
  lin.add_option(
         "--model", rules.model,
         "the data type to check against; inferred from the file by default")
      ->check(CLI::IsMember(models));
  lin.add_option(
      "--initial", rules.initial,
      "initial value of registers, in the file's notation (default: nil)");
  lin.add_flag(
      "--nil-says-nothing", rules.nil_says_nothing,
      "treat a read of nil as a read with an unknown result, as Knossos does");
  lin.add_flag("--failed-cas-differs", rules.failed_cas_differs,
               "treat a failed compare-and-set as proof that the value "
               "differed; by default it is ignored");
  CLI::Option* const keyed = lin.add_flag_callback(
      "--independent", [options] { options->rules.independent = true; },
      "treat values as [key value] pairs, as in jepsen.independent; inferred "
      "from the file by default");
  lin.add_flag_callback(
         "--no-independent", [options] { options->rules.independent = false; },
         "treat each pair as one value")
      ->excludes(keyed);
  lin.add_flag("--by-time", rules.by_time,
               "order events by timestamp instead of by line");
  lin.add_option(
         "--fields", options->fields,
         "map fields to the names in the file, such as process=who,value=val")
      ->delimiter(',')
      ->check([](const std::string& field) {
        return WrongNames({field}, kFields);
      });
  lin.add_flag("--join", options->join,
               "merge all files into one history, by timestamp");
}

}  // namespace

void AddLinCommand(CLI::App& app, int& exit_code) {
  auto options = std::make_shared<Options>();
  CLI::App* lin = app.add_subcommand(
      "lin", "check histories of any system for linearizability");
  lin->add_option("files", options->files,
                  "history files, - for standard input, or a report directory "
                  "of etcd's robustness tests")
      ->required();
  AddRules(*lin, options);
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
  lin->add_option("--budget", options->steps,
                  "maximum number of states to search per history")
      ->capture_default_str()
      ->transform(Count());
  lin->add_option("--memory", options->bytes,
                  "memory limit of the search, such as 500M or 4G")
      ->default_str("1G")
      ->transform(Size());
  lin->footer(
      "Input formats: docs/history-formats.md.\n"
      "Exit codes: 0 linearizable, 1 not linearizable, 2 bad usage or input, 3 "
      "undecided (a limit was reached, or there is nothing to check). With "
      "several histories, 2 takes precedence over 1, and 1 over 3.");
  lin->callback([options, &exit_code] {
    for (const std::string& field : options->fields) {
      const size_t equals = field.find('=');
      options->rules.fields[field.substr(0, equals)] = field.substr(equals + 1);
    }
    exit_code = Command(*options).Run();
  });
}

}  // namespace harness
