// What the library costs by itself (library_workload.h):
//   bazel run --config=opt //harness/bench:library_bench -- --instructions
#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <cstdio>
#include <optional>
#include <string>

#include "harness/bench/instructions.h"
#include "harness/bench/library_workload.h"
#include "harness/flags/checked_output.h"

namespace harness {
namespace {

using enum Workload::Round;

constexpr Workload kRows[] = {
    {},
    {.nodes = 5},
    {.payload = 1024},
    {.coded = true},
    {.batch = 64},
    {.round = kMerged, .batch = 64},
    {.round = kBatched, .batch = 64},
    {.round = kRead},
    {.round = kTogether, .batch = 64},
    {.nodes = 5, .coded = true},
    {.nodes = 5, .batch = 64},
    {.round = kBatched, .nodes = 5, .batch = 64},
    {.round = kRead, .nodes = 5},
    {.round = kElection},
    {.round = kElection, .nodes = 5},
    {.round = kCopy},
};

constexpr char kPeers[] = R"(
Instruction counts of other libraries for the first row, from an earlier
measurement. ci/compare_peers measures the libraries that Debian packages.
  etcd's raft 3.6.0   44648
  raft-rs             22621
  cowsql's core       10724
  the leanest C core   5419  (no Ready, flow control, reads or codec)
)";

// Entries, elections, reads or copies of a row: some compactions' worth.
constexpr uint64_t kThings = 40'000;

void PrintHeader() {
  fmt::print("{:<36} {:>8} {:>8} {:>13} {:>12}\n",
             "per entry, election, read, copy", "ns", "CPU ns", "instructions",
             "allocations");
}

// `instructions`: of as many rounds, if they were counted elsewhere.
void PrintRow(const Workload& workload, uint64_t rounds,
              std::optional<uint64_t> instructions = {}) {
  const auto [before, after] = Measure(workload, rounds);
  const auto things = static_cast<double>(rounds * workload.batch);
  if (!instructions && before.instructions && after.instructions) {
    instructions = *after.instructions - *before.instructions;
  }
  fmt::print("{:<36} {:>8.0f} {:>8.0f} {:>13} {:>12.2f}\n", Name(workload),
             (after.nanoseconds - before.nanoseconds) / things,
             (after.cpu_seconds - before.cpu_seconds) * 1e9 / things,
             instructions ? fmt::format("{:.0f}", *instructions / things) : "-",
             (after.allocations - before.allocations) / things);
  std::fflush(stdout);
}

int PrintAll(bool by_valgrind) {
  for (size_t row = 0; row < std::size(kRows); ++row) {
    const uint64_t rounds = kThings / kRows[row].batch;
    if (!by_valgrind) {
      PrintRow(kRows[row], rounds);
    } else if (const auto counted = InstructionSlope(
                   {"--row", std::to_string(row), "--rounds"}, rounds)) {
      PrintRow(kRows[row], rounds, *counted);
    } else {
      fmt::print(stderr, "library_bench: {}\n", counted.error().Text());
      return 2;
    }
  }
  fmt::print(kPeers);
  return 0;
}

}  // namespace
}  // namespace harness

int main(int argc, char** argv) {
  harness::CheckOutputAtExit();
  CLI::App app("Measures the library alone: all workloads, or one",
               "library_bench");
  harness::Workload own;
  uint64_t rounds = 0;
  size_t row = 0;
  bool instructions = false;
  auto* const one = app.add_option("--rounds", rounds,
                                   "run one workload for this many rounds")
                        ->check(CLI::PositiveNumber);
  auto* const stored =
      app.add_option("--row", row,
                     "the workload's row in the table, starting at 0")
          ->check(CLI::Range(std::size(harness::kRows) - 1))
          ->needs(one);
  for (CLI::Option* option :
       {app.add_option("--nodes", own.nodes, "number of voters")
            ->check(CLI::Range(1, 100)),
        app.add_option("--payload", own.payload, "bytes per entry")
            ->check(CLI::Range(1, 1 << 20)),
        app.add_option("--batch", own.batch, "entries per batch")
            ->check(CLI::Range(1, 100'000)),
        app.add_flag("--coded", own.coded, "encode and decode all messages")}) {
    option->needs(one)->excludes(stored);
  }
  app.add_flag(
         "--instructions", instructions,
         "count instructions with two runs under valgrind (about a minute)")
      ->excludes(one);
  CLI11_PARSE(app, argc, argv);
  harness::PrintHeader();
  if (!*one) return harness::PrintAll(instructions);
  harness::PrintRow(*stored ? harness::kRows[row] : own, rounds);
}
