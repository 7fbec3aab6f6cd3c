// The random search and the failure report of Simulate and of scenarios.
#pragma once

#include <memory>
#include <string>

#include "harness/node_sim/simulation_options.h"
#include "harness/run/run.h"
#include "harness/trace/verdict/search_record.h"

namespace harness {

// Sets the result's error, and prints it.
SimulationResult WithError(SimulationResult result, const raft::Error& error);

// Gives the result the record's verdict, and prints the omissions of a pass.
void Conclude(const SearchRecord& record, SimulationResult& result);

// The directory that SimulationOptions::out selects.
std::string FailureDirectory(const std::string& out);
// Writes `trace` to NAME.textproto there, and returns the path. kIo.
raft::Result<std::string> StoreFailure(const Trace& trace,
                                       const std::string& out,
                                       const std::string& name);

// Stores and prints a failure, and then minimizes and explains it.
// REQUIRES: `trace` has its backend.
void ReportViolation(const Trace& trace, const invariants::Violation& violation,
                     const SimulationOptions& options,
                     SimulationResult& result);

// Makes runs like `run` until the first violation, and reports it. The
// caller concludes.
SearchRecord SearchInTest(const std::shared_ptr<Backend>& backend, RunSpec run,
                          const SimulationOptions& options,
                          SimulationResult& result);
// As Conclude. A pass also prints its runs and seeds.
void ConcludeSearch(const SearchRecord& record,
                    const SimulationOptions& options, SimulationResult& result);
// Each run of Bazel's --runs_per_test after the first has seeds of its own.
uint64_t FirstSeed(const SimulationOptions& options);

}  // namespace harness
