// Capabilities: what a backend can do and report. Code above the backends asks
// for one of these, never for the kind of backend.
#pragma once

#include <array>
#include <cstdint>
#include <initializer_list>
#include <string_view>

namespace harness {

enum class Capability : uint8_t {
  // These have names, and `--without` switches them off. A subject declares
  // those before kCrash (docs/subject-protocol.md).
  kLog,
  kDisk,
  kRead,
  kCompact,
  kChange,
  kLearners,
  kTransfer,
  kStorageErrors,
  kLostCalls,
  kShutdown,
  kDelays,
  kStacks,
  kSlowApply,
  kCrash,
  kDuplicate,

  // Actions.
  kLibrary,       // Members are DrivenMembers, with this library's settings.
  kDirectCalls,   // Actions can make every call of a RawNode.
  kInputQueue,    // An input waits until the action `ready` runs the loop.
  kCountedTicks,  // The option of a tick is a number of ticks.
  kConnections,   // Only the oldest message of a link can arrive.
  kLoopback,      // A node's link to itself cannot be cut.
  kLongValues,    // A client can put a value longer than a sector.
  kOverlappingCalls,  // A node takes a transfer beside open writes.
  kOwnFaults,         // A kMend with kHealOwnFaults ends further faults.
  kYieldsWhenSick,    // A leader with a hung or full disk lets others lead.

  // Observations.
  kAppliedIndex,    // Without it, Member::commands counts what is applied.
  kSnapshotStatus,  // The liveness phase reports the outcome of snapshots.
  kLabels,          // The world has only labels of messages and entries.
  kWorkload,        // A workload draws the commands and checks their history.

  // Searches.
  kValues,  // Nodes are values, so forks and replays are cheap and exact.
  kForksByReplay,     // A fork repeats all actions on new nodes.
  kIndependentNodes,  // An action on a node changes no other node or link.
  kChildProcess,      // The nodes may die, hang or keep state between runs.
  // Actions are coarse, and the seed decides all between them. The host draws
  // them, runs the liveness phase, and keeps a timeline.
  kVirtualTime,
  // No node runs. The actions, which the host draws, call a state machine.
  kCallsOnly,
};

// In the order of Capability.
inline constexpr auto kCapabilityNames = std::to_array<std::string_view>(
    {"log", "disk", "read", "compact", "change", "learners", "transfer",
     "storage_errors", "lost_calls", "shutdown", "delays", "stacks",
     "slow_apply", "crash", "duplicate"});

class Capabilities {
 public:
  constexpr Capabilities(std::initializer_list<Capability> all = {}) {
    for (const Capability one : all) Set(one);
  }
  constexpr bool Has(Capability one) const { return (bits_ & BitOf(one)) != 0; }
  constexpr void Set(Capability one, bool has = true) {
    bits_ = has ? bits_ | BitOf(one) : bits_ & ~BitOf(one);
  }
  friend bool operator==(const Capabilities&, const Capabilities&) = default;

 private:
  static constexpr uint64_t BitOf(Capability one) {
    return uint64_t{1} << static_cast<uint64_t>(one);
  }
  uint64_t bits_ = 0;
};

inline constexpr Capabilities kCoreCapabilities = [] {
  using enum Capability;
  return Capabilities{
      kLog,          kRead,           kCompact,    kChange,
      kLearners,     kTransfer,       kCrash,      kDuplicate,
      kLibrary,      kDirectCalls,    kLongValues, kOverlappingCalls,
      kAppliedIndex, kSnapshotStatus, kValues,     kIndependentNodes};
}();

}  // namespace harness
