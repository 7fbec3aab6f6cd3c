// Diagnose: finds out why a state machine differs from the reference, by
// repeating parts of its history on new instances.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "harness/node_sim/machine_history.h"
#include "harness/node_sim/workload.h"
#include "raft/cluster/state_machine.h"

namespace harness::node_sim {

// After `history`, `observe` returned `actual` instead of `expected`.
struct Mismatch {
  const MachineHistory& history;
  std::function<std::string(raft::StateMachine&)> observe;
  std::string expected;
  std::string actual;
};

struct Cause {
  std::string_view key;   // Stable: it is part of the violation's signature.
  std::string_view text;  // For the state machine's author.
};

inline constexpr Cause kAliasedSnapshot = {
    "snapshot_aliases_state",
    "the snapshot aliases live state: its bytes change when commands are "
    "applied after TakePicture. The function that TakePicture returns must own "
    "a copy"};

Cause Diagnose(const Workload& workload, const CommittedLog& log,
               const Mismatch& mismatch);

}  // namespace harness::node_sim
