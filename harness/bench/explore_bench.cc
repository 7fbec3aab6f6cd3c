// How fast a model is explored:
//   bazel run --config=opt //harness/bench:explore_bench -- $PWD/MODEL --jobs 2
#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <cstdio>
#include <string>

#include "harness/bench/cpu_time.h"
#include "harness/bench/instructions.h"
#include "harness/bench/scaling.h"
#include "harness/explore/explore.h"
#include "harness/explore/model.h"
#include "harness/flags/checked_output.h"

namespace harness {
namespace {

struct Wishes {
  std::string path;
  ExploreOptions options;
  bool instructions = false;
  uint64_t scaling_rounds = 0;
};

int Refuse(const raft::Error& error) {
  fmt::print(stderr, "explore_bench: {}\n", error.Text());
  return 2;
}

void PrintSpeed(const ExploreCounts& counts, double cpu_seconds) {
  fmt::print(
      "{} states, {} bytes each; {} transitions; {} executed, the rest "
      "cached\n",
      counts.states, counts.bytes / counts.states, counts.transitions,
      counts.applied);
  fmt::print("{:.2f} M transitions per second, {:.2f} M per CPU second\n",
             counts.transitions / counts.seconds / 1e6,
             counts.transitions / cpu_seconds / 1e6);
  std::fflush(stdout);
}

// Of one thread, in the second half of so many states.
raft::Result<void> PrintInstructions(const std::string& path,
                                     const Model& model, uint64_t states) {
  const uint64_t half = states / 2;
  const auto first = Explore(model, {.states = half});
  if (!first) return std::unexpected(first.error());
  const auto both = Explore(model, {.states = 2 * half});
  if (!both) return std::unexpected(both.error());
  const uint64_t between = both->counts.transitions - first->counts.transitions;
  if (between == 0) {
    return raft::Fail(raft::ErrorCode::kBadConfig,
                      "--instructions needs more states");
  }
  const auto counted = InstructionSlope({path, "--states"}, half);
  if (!counted) return std::unexpected(counted.error());
  fmt::print("{} instructions per transition\n", *counted / between);
  return {};
}

int Measure(const Wishes& wishes) {
  const auto model = ReadModel(wishes.path);
  if (!model) return Refuse(model.error());
  if (wishes.scaling_rounds != 0) {
    const auto explore = [&](uint64_t jobs) {
      ExploreOptions options = wishes.options;
      options.jobs = jobs;
      const auto explored = Explore(*model, options);
      if (!explored) Refuse(explored.error());
      const bool fell = explored && explored->end == Exploration::End::kFell;
      if (fell) fmt::print(stderr, "explore_bench: an invariant is violated\n");
      return explored && !fell;
    };
    const auto printed =
        PrintScaling(explore, wishes.options.jobs, wishes.scaling_rounds);
    return printed ? 0 : Refuse(printed.error());
  }
  const double before = CpuMilliseconds();
  const auto explored = Explore(*model, wishes.options);
  if (!explored) return Refuse(explored.error());
  PrintSpeed(explored->counts, (CpuMilliseconds() - before) / 1000);
  if (explored->end == Exploration::End::kFell) return 1;
  if (!wishes.instructions) return 0;
  const auto printed =
      PrintInstructions(wishes.path, *model, explored->counts.states);
  return printed ? 0 : Refuse(printed.error());
}

}  // namespace
}  // namespace harness

int main(int argc, char** argv) {
  harness::CheckOutputAtExit();
  CLI::App app("Measures the speed of the model checker", "explore_bench");
  harness::Wishes wishes;
  app.add_option("model", wishes.path, "a model file, as in corpus/models/")
      ->required();
  auto* const jobs =
      app.add_option("--jobs", wishes.options.jobs, "number of threads")
          ->check(CLI::Range(1, 256));
  app.add_option("--states", wishes.options.states,
                 "state limit; 0 is unlimited");
  auto* const instructions = app.add_flag(
      "--instructions", wishes.instructions,
      "count instructions with two runs under valgrind (30 times slower)");
  app.add_option("--scaling", wishes.scaling_rounds,
                 "compare --jobs threads and as many processes with one "
                 "thread, for this many rounds")
      ->check(CLI::PositiveNumber)
      ->needs(jobs)
      ->excludes(instructions);
  CLI11_PARSE(app, argc, argv);
  return harness::Measure(wishes);
}
