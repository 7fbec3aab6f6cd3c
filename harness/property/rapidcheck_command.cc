// The campaign engine `rapidcheck`. It prints one JSON object, which
// harness/campaign/engines/properties.py reads.
#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <atomic>
#include <chrono>
#include <csignal>
#include <cstdint>
#include <cstdio>
#include <exception>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <string>

#include "harness/backends/node/service_workload.h"
#include "harness/flags/checked_output.h"
#include "harness/flags/units.h"
#include "harness/fuzz/space.h"
#include "harness/node_sim/node_space.h"
#include "harness/property/schedule_property.h"
#include "harness/run/watchdog.h"
#include "harness/trace/trace.h"

namespace harness {
namespace {

// The node then has about the share of time that it has in a campaign.
constexpr uint64_t kNodeOneIn = 8;

std::atomic<bool> interrupted = false;

struct Options {
  uint64_t seed = 1;
  uint64_t runs = 1000;
  uint64_t actions = UINT64_MAX;
  double seconds = 0;  // 0: no limit.
  std::string folder = ".";
};

raft::Result<nlohmann::json> Store(const Counterexample& found, uint64_t seed,
                                   const std::string& folder) {
  const invariants::Violation& violation = found.violation;
  fmt::print(stderr,
             "{} violated with seed {}: {}\nshrunk from {} steps to\n{}",
             violation.invariant, seed, violation.evidence,
             found.generated_steps, ToText(found.schedule));
  const std::string path = std::filesystem::absolute(
      fmt::format("{}/{}-{}.textproto", folder, violation.invariant, seed));
  if (auto written = WriteTrace(path, found.trace); !written) {
    return std::unexpected(written.error());
  }
  return nlohmann::json{{"signature", SignatureOf(violation)},
                        {"evidence", violation.evidence},
                        {"seed", seed},
                        {"trace", path}};
}

raft::Result<nlohmann::json> Search(const Options& options) {
  CoreSpace core;
  const auto node = node_sim::MakeNodeSpace(node_sim::ServiceWorkloads());
  const auto end =
      std::chrono::steady_clock::now() + Milliseconds(options.seconds);
  Watchdog watchdog;
  uint64_t runs = 0;
  uint64_t actions = 0;
  nlohmann::json violation;
  while (violation.is_null() && runs < options.runs &&
         actions < options.actions && !interrupted &&
         (options.seconds == 0 || std::chrono::steady_clock::now() < end)) {
    const uint64_t seed = options.seed + runs++;
    watchdog.Watch("the case",
                   fmt::format("rapidcheck --seed {} --runs 1", seed),
                   DefaultWatchdogSeconds(kPlannedSteps));
    const raft::Result<CaseResult> result =
        CheckCase(seed % kNodeOneIn == 0 ? *node : core, seed);
    if (!result) return std::unexpected(result.error());
    actions += result->actions;
    if (const auto& found = result->counterexample) {
      auto stored = Store(*found, seed, options.folder);
      if (!stored) return stored;
      violation = *stored;
    }
  }
  return nlohmann::json{
      {"runs", runs}, {"actions", actions}, {"violation", violation}};
}

int Main(int argc, char** argv) {
  CheckOutputAtExit();
  Options options;
  CLI::App app(
      "Checks schedules that RapidCheck generates for the core and the node, "
      "until the first violation",
      "rapidcheck");
  app.footer("Exit codes: 0 no violation, 1 a violation, 2 an error.");
  app.add_option("--seed", options.seed, "seed of the first case");
  app.add_option("--runs", options.runs, "number of cases; default 1000")
      ->transform(Count());
  app.add_option("--actions", options.actions, "action limit, like 20M")
      ->transform(Count());
  app.add_option("--for", options.seconds, "time limit, like 30s")
      ->transform(Time());
  app.add_option("--out", options.folder, "directory for a failing trace")
      ->check(CLI::ExistingDirectory);
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    return app.exit(error) == 0 ? 0 : 2;
  }
  std::signal(SIGINT, [](int) { interrupted = true; });
  std::signal(SIGTERM, [](int) { interrupted = true; });
  const raft::Result<nlohmann::json> report = Search(options);
  if (!report) {
    fmt::print(stderr, "rapidcheck: {}\n", report.error().Text());
    return 2;
  }
  fmt::print("{}\n", report->dump(-1, ' ', false,
                                  nlohmann::json::error_handler_t::replace));
  return report->at("violation").is_null() ? 0 : 1;
}

}  // namespace
}  // namespace harness

int main(int argc, char** argv) {
  try {
    return harness::Main(argc, argv);
  } catch (const std::exception& error) {
    std::fprintf(stderr, "rapidcheck: %s\n", error.what());
    return 2;
  }
}
