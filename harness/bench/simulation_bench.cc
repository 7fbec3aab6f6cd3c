// How fast the simulation is, on one core, with every invariant on:
//   bazel run --config=opt //harness/bench:simulation_bench -- --instructions
#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <cstdio>
#include <cstdlib>
#include <string>
#include <string_view>

#include "harness/bench/counters.h"
#include "harness/bench/instructions.h"
#include "harness/flags/checked_output.h"
#include "harness/run/run.h"

namespace harness {
namespace {

struct Row {
  const char* name;
  int nodes = 0;  // 0: all is drawn.
  int drive = 0;
};
constexpr Row kRows[] = {
    {"random settings"},     {"3 nodes, atomic", 3, 0},
    {"3 nodes, sync", 3, 1}, {"3 nodes, async", 3, 2},
    {"3 nodes, disk", 3, 4}, {"5 nodes, atomic", 5, 0},
};

[[noreturn]] void End(std::string_view why) {
  fmt::print(stderr, "simulation_bench: {}\n", why);
  std::exit(1);
}

struct Actions {
  double all = 0;
  double happened = 0;  // Without those that made no sense.
};

Actions Run(const Row& row, uint64_t first_seed, uint64_t last_seed) {
  Runner runner;
  RunSpec spec;
  if (row.nodes != 0) {
    spec.pinned = {fmt::format("nodes={}", row.nodes), "spares=0", "learners=0",
                   fmt::format("drive={}", row.drive)};
  }
  Actions actions;
  for (spec.seed = first_seed; spec.seed <= last_seed; ++spec.seed) {
    const auto result = runner.Run(spec);
    if (!result || result->violation)
      End(fmt::format("violation with seed {}", spec.seed));
    actions.all += result->record.actions;
    actions.happened += result->record.actions - result->record.no_ops;
  }
  return actions;
}

std::string InstructionsAnAction(size_t row) {
  constexpr uint64_t kSeeds = 200;
  const auto counted =
      InstructionSlope({"--row", std::to_string(row), "--seeds"}, kSeeds);
  if (!counted) End(counted.error().Text());
  return fmt::format("{:.0f}",
                     *counted / Run(kRows[row], kSeeds + 1, 2 * kSeeds).all);
}

void PrintRow(size_t row, uint64_t seeds, bool by_valgrind) {
  const Reading before = ReadCounters();
  const auto [all, happened] = Run(kRows[row], 1, seeds);
  const Reading after = ReadCounters();
  const double seconds = (after.nanoseconds - before.nanoseconds) / 1e9;
  fmt::print("{:<16} {:>10.0f} {:>10.0f} {:>15.0f} {:>13} {:>12.2f} {:>6.0f}\n",
             kRows[row].name, all / seconds,
             all / (after.cpu_seconds - before.cpu_seconds), happened / seconds,
             by_valgrind ? InstructionsAnAction(row) : "-",
             (after.allocations - before.allocations) / happened,
             (after.allocated - before.allocated) / happened);
  std::fflush(stdout);
}

}  // namespace
}  // namespace harness

int main(int argc, char** argv) {
  harness::CheckOutputAtExit();
  CLI::App app("Measures the speed of the simulator", "simulation_bench");
  size_t only = 0;
  uint64_t seeds = 1000;
  bool instructions = false;
  const auto* const one =
      app.add_option("--row", only, "run only this row, starting at 0")
          ->check(CLI::Range(std::size(harness::kRows) - 1));
  app.add_option("--seeds", seeds, "runs per row")->check(CLI::PositiveNumber);
  app.add_flag(
      "--instructions", instructions,
      "count instructions with two runs under valgrind (several minutes)");
  CLI11_PARSE(app, argc, argv);
  fmt::print("{:<16} {:>10} {:>10} {:>15} {:>13} {:>12} {:>6}\n",
             "configuration", "actions/s", "per CPU s", "without no-ops",
             "instructions", "allocations", "bytes");
  for (size_t row = 0; row < std::size(harness::kRows); ++row) {
    if (!*one || row == only) harness::PrintRow(row, seeds, instructions);
  }
}
