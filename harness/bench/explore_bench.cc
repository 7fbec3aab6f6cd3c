// How fast a model is explored:
//   bazel run --config=opt //harness/bench:explore_bench -- $PWD/MODEL --jobs 2
#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <string>

#include "harness/bench/cpu_time.h"
#include "harness/explore/explore.h"
#include "harness/explore/model.h"

namespace harness {
namespace {

int Refuse(const raft::Error& error) {
  fmt::print(stderr, "explore_bench: {}\n", error.Text());
  return 2;
}

int Measure(const std::string& path, const ExploreOptions& options) {
  const auto model = ReadModel(path);
  if (!model) return Refuse(model.error());
  const double before = CpuMilliseconds();
  const auto explored = Explore(*model, options);
  if (!explored) return Refuse(explored.error());
  const double cpu_seconds = (CpuMilliseconds() - before) / 1000;
  const ExploreCounts& counts = explored->counts;
  fmt::print(
      "{} states, {} bytes each; {} transitions; {} moves executed, all others "
      "recalled\n",
      counts.states, counts.bytes / counts.states, counts.transitions,
      counts.applied);
  fmt::print("{:.2f} M transitions a second, {:.2f} M a second of CPU\n",
             counts.transitions / counts.seconds / 1e6,
             counts.transitions / cpu_seconds / 1e6);
  return explored->end == Exploration::End::kFell ? 1 : 0;
}

}  // namespace
}  // namespace harness

int main(int argc, char** argv) {
  CLI::App app("How fast a model is explored", "explore_bench");
  std::string path;
  harness::ExploreOptions options;
  app.add_option("model", path, "as in corpus/models/")->required();
  app.add_option("--jobs", options.jobs, "threads")->check(CLI::Range(1, 256));
  app.add_option("--states", options.states, "at most; 0: all");
  CLI11_PARSE(app, argc, argv);
  return harness::Measure(path, options);
}
