// Tests raft/example/sqlite under crashes, with the installed headers alone.
#include <exception>
#include <iostream>
#include <string>

#include "harness/conformance/log_store.h"
#include "harness/conformance/sqlite/vfs.h"
#include "harness/node_sim/simulation.h"
#include "raft/example/sqlite/sqlite_log.h"
#include "raft/example/sqlite/sqlite_state.h"

namespace sqlite_example {
namespace {

constexpr const char* kUsage =
    "usage: crash_tests log|cluster simulated|real RUNS\n";

std::string DrawKey(harness::Draw& draw) {
  return "k" + std::to_string(draw.Below(3));
}

std::string DrawAddition(harness::Draw& draw) {
  const std::string key = DrawKey(draw);
  return key + " " + std::to_string(1 + draw.Below(1'000'000));
}

bool Passes(bool log_alone, bool real, uint64_t runs) {
  const auto locate = [real](const harness::NodeStorage& storage) {
    return Location{storage.directory + "/db",
                    real ? nullptr : MakeVfs(storage.make_files())};
  };
  const auto open_log = [&](const harness::NodeStorage& storage,
                            raft::Executor& executor) {
    return SqliteLog::Open(locate(storage), executor);
  };
  if (log_alone) {
    // The run on the simulated disk has power cuts on every machine.
    const harness::ConformanceResult result = harness::CheckLogStore(
        open_log,
        {.real_folder = real, .runs = runs, .may_skip_power_cuts = true});
    return static_cast<bool>(result);
  }
  const auto open_state = [&](const harness::NodeStorage& storage) {
    return SqliteState::Open(locate(storage));
  };
  const harness::Workload workload = {.command = DrawAddition,
                                      .query = DrawKey,
                                      .name = "sqlite",
                                      .open = open_state,
                                      .open_log = open_log,
                                      .real_folders = real,
                                      .may_skip_power_cuts = true};
  return static_cast<bool>(
      harness::Simulate(workload, {.runs = runs, .minimize_seconds = 1}));
}

}  // namespace
}  // namespace sqlite_example

int main(int argc, char** argv) try {
  const std::string what = argc == 4 ? argv[1] : "";
  const std::string disk = argc == 4 ? argv[2] : "";
  if ((what != "log" && what != "cluster") ||
      (disk != "simulated" && disk != "real")) {
    std::cerr << sqlite_example::kUsage;
    return 2;
  }
  const uint64_t runs = std::stoull(argv[3]);
  return sqlite_example::Passes(what == "log", disk == "real", runs) ? 0 : 1;
} catch (const std::exception& failure) {
  std::cerr << failure.what() << '\n' << sqlite_example::kUsage;
  return 2;
}
