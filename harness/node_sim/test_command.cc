// SimulationTestMain: the command line of a workload's test.
#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "harness/flags/called.h"
#include "harness/flags/help.h"
#include "harness/flags/units.h"
#include "harness/node_sim/kept_traces.h"
#include "harness/node_sim/simulation.h"

namespace harness {
namespace {

// NOLINTBEGIN(concurrency-mt-unsafe): nothing here sets a variable.
uint64_t NumberInEnvironment(const char* name) {
  const char* const text = std::getenv(name);
  return text == nullptr ? 0 : std::strtoull(text, nullptr, 10);
}

// Each shard gets its own range of the seeds, and at least one.
void TakeShard(SimulationOptions& options) {
  const uint64_t shards = NumberInEnvironment("TEST_TOTAL_SHARDS");
  if (shards == 0) return;
  // The file tells Bazel that the test divides its work.
  if (const char* const status = std::getenv("TEST_SHARD_STATUS_FILE"))
    std::ofstream(status).flush();
  const uint64_t shard = NumberInEnvironment("TEST_SHARD_INDEX");
  const uint64_t runs = std::max(options.runs, shards);
  options.seed += (shard * (runs / shards)) + std::min(shard, runs % shards);
  options.runs = (runs / shards) + (shard < runs % shards ? 1 : 0);
}

// Bazel fails a test that leaves this file behind, as a call of _exit(0) does.
// Returns its path, or nothing if there is none to remove.
std::filesystem::path CreatePrematureExitFile() {
  const char* const path = std::getenv("TEST_PREMATURE_EXIT_FILE");
  // An existing file belongs to a test that has started this one.
  if (path == nullptr || std::ifstream(path)) return {};
  std::ofstream(path).flush();
  return path;
}
// NOLINTEND(concurrency-mt-unsafe)

void AddTestOptions(CLI::App& app, SimulationOptions& options) {
  // --test_arg comes after the number that the rule passes.
  app.add_option_function<std::vector<uint64_t>>(
         "--runs,runs",
         [&options](const auto& counts) { options.runs = counts.back(); },
         "number of runs; the last one counts")
      ->transform(Count());
  app.add_option("--seed", options.seed, "seed of the first run")
      ->capture_default_str()
      ->check(CLI::NonNegativeNumber.description(""));
  app.add_option("--steps", options.steps,
                 "actions per run, before the liveness phase")
      ->capture_default_str()
      ->transform(Count());
  app.add_option("--set", options.set,
                 "name=value; the program's `explain` lists the settings")
      ->allow_extra_args(false);
  app.add_option("--vary", options.vary, "the recipe of a failing run");
  app.add_flag("--isolate", options.isolate,
               "try each run in a child process first");
  app.add_option("--only", options.only,
                 "`calls` of the state machine alone, or `clusters`")
      ->check(CLI::IsMember({"calls", "clusters"}).description(""));
  app.add_flag("--allow-constant-results", options.allow_constant_results,
               "pass even if no result ever varies");
  app.add_option("--watchdog", options.watchdog_seconds,
                 "time after which an action counts as a hang")
      ->transform(Time());
  app.add_option("--minimize-for", options.minimize_seconds,
                 "time limit for minimizing a failing trace")
      ->transform(Time());
}

// The shards share the traces.
bool TracesPass(const Workload& workload,
                const std::vector<std::string>& traces) {
  const uint64_t shards =
      std::max<uint64_t>(NumberInEnvironment("TEST_TOTAL_SHARDS"), 1);
  bool passed = true;
  for (size_t i = NumberInEnvironment("TEST_SHARD_INDEX"); i < traces.size();
       i += shards) {
    fmt::print(stderr, "Replaying {}\n", traces[i]);
    const bool passes = static_cast<bool>(ReplayTrace(workload, traces[i]));
    fmt::print(stderr, "{}: {}\n", traces[i], passes ? "passed" : "FAILED");
    passed &= passes;
  }
  return passed;
}

}  // namespace

int SimulationTestMain(const Workload& workload, int argc, char** argv) {
  CLI::App app(
      "Test a state machine on simulated Raft nodes under faults\n"
      "--runs 100 --seed 7",
      program_invocation_short_name);
  UseHelp(app);
  app.footer("Exit codes: 0 passed, 1 failed, 2 invalid usage.");
  SimulationOptions options;
  AddTestOptions(app, options);
  std::vector<std::string> paths;
  std::string keep_in;
  app.add_option("--traces", paths,
                 "replay these traces first, or those below these folders");
  app.add_option("--keep-in", keep_in,
                 "the folder that the command for keeping a trace names "
                 "(default: the first folder of --traces, or `traces`)")
      ->multi_option_policy(CLI::MultiOptionPolicy::TakeLast);
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    if (error.get_exit_code() == 0) return app.exit(error);
    fmt::print(stderr, "{}: {}; see --help\n", Called(), error.what());
    return 2;
  }
  const auto traces = TracesIn(paths);
  if (!traces) {
    fmt::print(stderr, "{}: {}\n", Called(), traces.error().Text());
    return 2;
  }
  if (keep_in.empty()) {
    const bool has_folder =
        !paths.empty() && std::filesystem::is_directory(paths.front());
    keep_in = has_folder ? paths.front() : "traces";
  }
  TakeShard(options);
  const std::filesystem::path running = CreatePrematureExitFile();
  SimulationResult result;
  if (TracesPass(workload, *traces)) result = Simulate(workload, options);
  if (!result.trace_path.empty()) {
    fmt::print(stderr,
               "To keep this trace as a regression test, run the next line, "
               "and list it in `traces` or --traces:\n  {}\n",
               KeepCommand(result.trace_path, keep_in, *traces));
  }
  if (!running.empty()) std::remove(running.c_str());
  return result ? 0 : 1;
}

}  // namespace harness
