// Diagnose: finds out why a state machine differs from the reference, by
// repeating parts of its history on new instances.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "harness/backends/node/checks/machine_history.h"
#include "harness/backends/node/workload.h"
#include "raft/cluster/state_machine.h"

namespace harness::node_sim {

using Observer = std::function<std::string(raft::StateMachine&)>;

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
};

struct Finding {
  std::string_view key;  // Stable: it is part of the violation's signature.
  // For the state machine's author. It starts with "Cause:" only if an
  // experiment has excluded the other causes, and otherwise with
  // "Observation:".
  std::string_view text;
};

inline constexpr Finding kAliasedSnapshot = {
    "snapshot_aliases_state",
    "Cause: the snapshot includes commands from after TakePicture. The "
    "function that TakePicture returns runs later, so it must own a copy of "
    "the state"};

Finding Diagnose(const Workload& workload, const CommittedLog& log,
                 const Mismatch& mismatch);

// Returns what `observe` returns on a new instance after `history`.
std::string ObserveAfter(const Workload& workload, const CommittedLog& log,
                         const MachineHistory& history,
                         const Observer& observe);

// Repeats the history of the snapshot's writer on a new instance. Returns true
// if the calls after TakePicture change the bytes, and nothing else does.
bool AliasesState(const Workload& workload, const CommittedLog& log,
                  const WrittenSnapshot& written);

}  // namespace harness::node_sim
