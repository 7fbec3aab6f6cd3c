// Diagnose: finds out why a state machine differs from the reference, by
// repeating parts of its history on new instances.
#pragma once

#include <exception>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "harness/backends/node/checks/machine_history.h"
#include "harness/backends/node/tested_machine.h"
#include "harness/backends/node/workload.h"

namespace harness::node_sim {

using Observer = std::function<std::string(TestedMachine&)>;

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

struct Finding {
  std::string_view key;  // Stable: it is part of the violation's signature.
  // For the state machine's author. It starts with "Cause:" only if an
  // experiment has excluded the other causes, and otherwise with
  // "Observation:".
  std::string text;
};

// A Finding as a constant.
struct KnownFinding {
  std::string_view key;
  std::string_view text;

  // NOLINTNEXTLINE(*-explicit-*)
  operator Finding() const { return {key, std::string(text)}; }
};

// An experiment may make calls that the run did not. Their exceptions are
// results, and must not replace the violation.
template <typename Function>
std::string ResultOf(const Function& function) {
  try {
    return function();
  } catch (const std::exception& exception) {
    return std::string("exception: ") + exception.what();
  }
}

Finding Diagnose(const Workload& workload, const CommittedLog& log,
                 const Mismatch& mismatch);

// Returns what `observe` returns on a new instance after `history`.
std::string ObserveAfter(const Workload& workload, const CommittedLog& log,
                         const MachineHistory& history, const Observer& observe,
                         Release release);

}  // namespace harness::node_sim
