// What an experiment on a state machine observes, and what it concludes.
#pragma once

#include <exception>
#include <functional>
#include <string>
#include <string_view>

#include "harness/backends/node/tested_machine.h"

namespace harness::node_sim {

using Observer = std::function<std::string(TestedMachine&)>;

// Returns "holds" or "fails" for the check of `workload`, which outlives it.
inline Observer ObserverOfCheck(const Workload& workload) {
  return [&workload](TestedMachine& machine) {
    return machine.Check(workload) ? "holds" : "fails";
  };
}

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

}  // namespace harness::node_sim
