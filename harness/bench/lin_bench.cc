// What it costs to check histories, as numbers:
//
//     bazel run --config=opt //harness/bench:lin_bench [FOLDER OF LOGS]
//     bazel run --config=opt //harness/bench:lin_bench -- --instructions
//
// The histories are made here, the same ones every time, and the times are
// those of processors, so that other work on the machine changes them little.
#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdint>
#include <cstdio>
#include <filesystem>
#include <string>
#include <vector>

#include "harness/bench/cpu_time.h"
#include "harness/bench/instructions.h"
#include "harness/bench/lin_engines.h"
#include "harness/bench/lin_reading.h"
#include "harness/bench/lin_samples.h"
#include "harness/flags/checked_output.h"
#include "harness/lin/read_history.h"
#include "invariants/linearizability/check.h"

namespace {

// Reading included; the least of some rounds.
void MeasureLogs(const std::string& folder) {
  std::vector<std::string> files;
  for (const auto& entry : std::filesystem::directory_iterator(folder)) {
    if (entry.path().extension() == ".log") files.push_back(entry.path());
  }
  double least = 1e9;
  for (int round = 0; round < 20; ++round) {
    const double begin = harness::CpuMilliseconds();
    for (const std::string& file : files) {
      auto loaded = harness::ReadHistory({&file, 1});
      if (!loaded) {
        fmt::print(stderr, "{}\n", loaded.error().Text());
        return;
      }
      lin::Check(loaded->history, *lin::FindModel(loaded->model), {});
    }
    least = std::min(least, harness::CpuMilliseconds() - begin);
  }
  fmt::print("{:<46} {:>9.1f} ms\n", fmt::format("{} logs", files.size()),
             least);
}

// What valgrind runs. Returns the exit code.
int RunOnce(uint64_t operations, bool checks) {
  lin::History history =
      harness::MakeRegister(harness::BusyRegister(operations));
  if (!checks) return 0;
  const auto report = lin::Check(history, *lin::FindModel("register"), {});
  return report.verdict == lin::Verdict::kLinearizable ? 0 : 1;
}

// Without those that make the history. Returns the exit code.
int PrintInstructions() {
  constexpr uint64_t kOperations = 500'000;
  const auto both = harness::InstructionSlope({"--check"}, kOperations);
  const auto making = harness::InstructionSlope({"--make"}, kOperations);
  if (!both || !making) {
    fmt::print(stderr, "lin_bench: {}\n",
               (both ? making : both).error().Text());
    return 2;
  }
  fmt::print("{} instructions per operation on a register with 100 clients\n",
             (*both - *making) / kOperations);
  return 0;
}

}  // namespace

int main(int argc, char** argv) {
  harness::CheckOutputAtExit();
  std::setvbuf(stdout, nullptr, _IOLBF, 0);
  CLI::App app("Measures the linearizability checker", "lin_bench");
  std::string logs;
  app.add_option("folder", logs,
                 "also check the Jepsen logs of etcd in this directory")
      ->check(CLI::ExistingDirectory);
  bool instructions = false;
  app.add_flag(
      "--instructions", instructions,
      "only count the instructions for a long history, under valgrind");
  uint64_t operations = 0;
  auto* const make =
      app.add_option("--make", operations,
                     "only generate a history with this many operations");
  app.add_option("--check", operations,
                 "only generate and check a history with this many operations")
      ->check(CLI::PositiveNumber)
      ->excludes(make->check(CLI::PositiveNumber));
  CLI11_PARSE(app, argc, argv);
  if (instructions) return PrintInstructions();
  if (operations != 0) return RunOnce(operations, /*checks=*/!*make);
  // While this process is small: the peak of one that it starts counts it in.
  harness::MeasureLargeFile();
  if (!logs.empty()) MeasureLogs(logs);
  harness::MeasureReading();
  for (const uint64_t operations : {200, 2000}) {
    harness::MeasureConflicts(operations);
  }
  harness::MeasureRegisters();
  harness::MeasureContainers();
  harness::MeasureHardRegisters();
  return 0;
}
