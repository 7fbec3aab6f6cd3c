// Abilities: what a backend can do and report. The interpreter and the liveness
// phase ask for these, and never for the kind of backend.
#pragma once

#include <cstdint>

namespace harness {

// The option of the kMend that also ends a backend's own faults.
inline constexpr uint64_t kHealOwnFaults = 1;

// The defaults are those of the core.
struct Abilities {
  bool duplicates = true;   // The network may duplicate a message.
  bool loopback = false;    // A node's link to itself cannot be cut.
  bool long_values = true;  // A client can put a value longer than a sector.

  bool crashes = true;
  bool compacts = true;
  bool transfers = true;    // A node can transfer its leadership.
  bool own_faults = false;  // A kMend with kHealOwnFaults ends other faults.
  // Nodes report their applied index. Otherwise the commands that they have
  // applied are counted (Host::ListOf).
  bool applied_index = true;
  // A leader reports for which snapshots it awaits an outcome. Otherwise it is
  // compacted now and then.
  bool snapshot_status = true;
  bool shows_log = true;  // Its membership changes included.
  // A copy of the world is cheap, and shows every membership that may come.
  bool foresees_memberships = true;
  // Above 0, the bound of a liveness phase. Minimization shortens it.
  uint64_t liveness_rounds = 0;
};

}  // namespace harness
