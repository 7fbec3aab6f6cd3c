// Diagnose: finds out why a state machine differs from the reference, by
// repeating parts of its history on new instances.
#pragma once

#include <optional>
#include <string>

#include "harness/backends/node/checks/finding.h"
#include "harness/backends/node/checks/machine_history.h"
#include "harness/backends/node/tested_machine.h"
#include "harness/backends/node/workload.h"

namespace harness::node_sim {

// After `history`, `observe` returned `actual` instead of `expected`.
struct Mismatch {
  MachineHistory history;
  Observer observe;
  std::string expected;
  std::string actual;
  // The history of the instance that returned `expected`, if that instance did
  // more than the reference. It may be the one that is wrong.
  std::optional<MachineHistory> expected_after = std::nullopt;
  // No instance returned `expected`: it is what the workload's check demands.
  bool expected_is_claim = false;
  // Of the instances with `history` and `expected_after`.
  Release release = Release::kCurrent;
  Release expected_release = Release::kCurrent;
};

Finding Diagnose(const Workload& workload, const CommittedLog& log,
                 const Mismatch& mismatch);

// Returns what `observe` returns on a new instance after `history`.
std::string ObserveAfter(const Workload& workload, const CommittedLog& log,
                         const MachineHistory& history, const Observer& observe,
                         Release release);

}  // namespace harness::node_sim
