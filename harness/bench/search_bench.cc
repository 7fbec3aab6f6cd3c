// Which way of choosing schedules sees most, in equal time on one core:
//   bazel run --config=opt //harness/bench:search_bench [TIME]
#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <chrono>
#include <string>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "harness/action/apply.h"
#include "harness/flags/checked_output.h"
#include "harness/flags/units.h"
#include "harness/strategy/shape.h"
#include "harness/strategy/strategies.h"
#include "harness/world/random.h"

namespace harness {
namespace {

constexpr uint64_t kSteps = 200;

// What a search has seen so far.
struct Seen {
  // Only asked for what is in it: the order of a hash table decides nothing.
  std::unordered_set<Feature> features;
  uint64_t shapes = 0;
  uint64_t runs = 0;
  uint64_t actions = 0;

  // True if it is new.
  bool Add(Feature feature) {
    if (!features.insert(feature).second) return false;
    shapes += DomainOf(feature) == Domain::kWorld;
    return true;
  }
};

void Fell(std::string_view search, const invariants::Violation& violation) {
  fmt::print(stderr, "search_bench: {}: {} violated: {}\n", search,
             violation.invariant, violation.evidence);
}

// One run after another, each with a seed of its own.
class BySeeds {
 public:
  BySeeds(const StrategyRow& row, const Setup& setup)
      : row_(row), setup_(setup) {}

  void RunOnce(Seen& seen) {
    Random random(seed_++);
    World world(setup_);
    const auto strategy = row_.make(setup_, kSteps, random);
    FeatureWatch watch;
    for (uint64_t step = 0; step < kSteps; ++step) {
      const Action action = strategy->Next(world);
      const auto violation = applier_.Apply(world, action);
      ++seen.actions;
      if (violation) return Fell(row_.name, *violation);
      features_.clear();
      watch.AddAfter(action, world, features_);
      for (const Feature feature : features_) seen.Add(feature);
    }
  }

 private:
  const StrategyRow& row_;
  Setup setup_;
  uint64_t seed_ = 1;
  Applier applier_;
  std::vector<Feature> features_;
};

double SecondsSince(std::chrono::steady_clock::time_point start) {
  return std::chrono::duration<double>(std::chrono::steady_clock::now() - start)
      .count();
}

void Measure(std::string_view name, double seconds, BySeeds& searcher) {
  Seen seen;
  const auto start = std::chrono::steady_clock::now();
  while (SecondsSince(start) < seconds) {
    searcher.RunOnce(seen);
    ++seen.runs;
  }
  fmt::print("  {:<22} {:>9} {:>11} {:>9} {:>9}\n", name, seen.runs,
             seen.actions, seen.features.size() - seen.shapes, seen.shapes);
}

void Compare(std::string_view title, const Setup& setup, double seconds) {
  fmt::print("{}, {} s each\n  {:<22} {:>9} {:>11} {:>9} {:>9}\n", title,
             seconds, "search", "runs", "actions", "features", "states");
  for (const StrategyRow& row : Strategies()) {
    BySeeds searcher(row, setup);
    Measure(row.name, seconds, searcher);
  }
}

}  // namespace
}  // namespace harness

int main(int argc, char** argv) {
  harness::CheckOutputAtExit();
  CLI::App app(
      "Counts the abstract states that each search method reaches in equal "
      "time",
      "search_bench");
  double seconds = 10;
  app.add_option("time", seconds, "time per method, like 30s, 2m")
      ->transform(harness::Time())
      ->capture_default_str();
  CLI11_PARSE(app, argc, argv);
  harness::Setup setup;
  setup.spares = 1;
  harness::Compare("3 nodes and a spare, atomic", setup, seconds);
  setup.drive = static_cast<uint64_t>(harness::Drive::kSync);
  harness::Compare("the same, sync", setup, seconds);
  setup.drive = static_cast<uint64_t>(harness::Drive::kAsync);
  harness::Compare("the same, async", setup, seconds);
  return 0;
}
