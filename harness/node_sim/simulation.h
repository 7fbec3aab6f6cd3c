// Tests a raft::StateMachine on simulated raft::Nodes under faults.
// docs/testing-your-state-machine.md is the guide.
//
//   TEST(Bank, SurvivesFaults) {
//     EXPECT_TRUE(harness::Simulate(Bank(), {.runs = 200}));
//   }
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "harness/node_sim/simulation_options.h"
#include "harness/node_sim/workload.h"

namespace harness {

// Runs until the first violation, stores and minimizes it, and prints its
// explanation to stderr. Without one, it prints its seeds, its counts and the
// workload's own goals.
//
// A crash or a hang is a violation too. Without `isolate`, the call then
// returns in a copy of the process, which it has forked at its start. A process
// that has other threads gets no copy: it prints the seed, stores a trace and
// ends.
[[nodiscard]] SimulationResult Simulate(const Workload& workload,
                                        const SimulationOptions& options = {});

// Repeats a stored trace, with the commands and queries that it holds. Prints
// a violation or the stale actions to stderr.
[[nodiscard]] SimulationResult ReplayTrace(const Workload& workload,
                                           const std::string& path,
                                           const ReplayOptions& options = {});

// The main function of a program with the commands run, explore, replay,
// minimize, view and explain of `raftproof`, for this workload.
int SimulationMain(const Workload& workload, int argc, char** argv);

// The main function of a test that calls Simulate. Its arguments set the
// options, and Bazel's shards divide its runs.
int SimulationTestMain(const Workload& workload, int argc, char** argv);

// The body of a libFuzzer target: runs the schedule that the bytes encode.
// After a violation it writes the trace to the current directory and aborts.
void FuzzSimulation(const Workload& workload, const uint8_t* data, size_t size);

// The body of that target's LLVMFuzzerCustomMutator. It writes schedules of
// segments, which reach far deeper than libFuzzer's own mutations, and calls of
// the state machine alone for half of the work.
size_t MutateSimulation(const Workload& workload, uint8_t* data, size_t size,
                        size_t size_max, unsigned int seed);

// Not defined by the library: the sources of a `raft_simulation` define it.
Workload SimulatedWorkload();

}  // namespace harness
