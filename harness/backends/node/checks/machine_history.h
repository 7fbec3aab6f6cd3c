// The committed log as state machines see it, and what one of them was asked.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/backends/node/operations.h"
#include "harness/backends/node/tested_machine.h"
#include "raft/base/error.h"
#include "raft/cluster/state_machine.h"
#include "raft/types.h"

namespace harness::node_sim {

struct WrittenSnapshot;

// One call of Apply, Changed, Query or Restore.
struct MachineCall {
  size_t position = 0;                        // After the call.
  const Operation* query = nullptr;           // Set for Query.
  const WrittenSnapshot* restored = nullptr;  // Set for Restore.
  bool in_pieces = false;                     // That was RestoreFrom.
};

using MachineHistory = std::vector<MachineCall>;
using CallSpan = std::span<const MachineCall>;

// A command or membership change. Other entries never reach a state machine.
struct Committed {
  raft::Entry entry;                     // A command has the workload's bytes.
  const Operation* operation = nullptr;  // Of a command.
  std::optional<raft::MembershipChange> change = std::nullopt;
  bool is_repeat = false;  // An earlier entry has the same operation.
  // The reference's result. It skips repeats, which have the first replica's.
  std::string result = {};
  uint64_t commands = 0;  // In the log up to and including this entry.
  // The first replica that applied it had made `calls` of this history.
  const MachineHistory* first_replica = nullptr;
  size_t calls = 0;
  Release first_release = Release::kCurrent;
  bool was_applied = false;  // By a replica, without a disk fault.
  // As the nodes see it. `entry` and `change` have the workload's context.
  raft::ConfChangeV2 proposed = {};
};

// A state machine's *position* is the number of these that it has applied.
// Its entries never move, so they are permanent arguments.
using CommittedLog = std::deque<Committed>;

struct WrittenSnapshot {
  raft::Snapshot snapshot;
  size_t position = 0;
  // The first `calls` of this history preceded TakePicture.
  const MachineHistory* writer = nullptr;
  size_t calls = 0;
  Release release = Release::kCurrent;  // Of the writer.
};

std::string ChangeText(const raft::ConfChangeV2& change);
// Calls Apply or Changed.
raft::Result<std::string> ApplyTo(raft::StateMachine& machine,
                                  const Committed& committed);
// Calls Restore, or RestoreFrom with small pieces.
raft::Result<void> RestoreTo(raft::StateMachine& machine,
                             const raft::Snapshot& snapshot, bool in_pieces);
// The function of `machine` that RestoreTo calls.
std::string_view RestoreName(const raft::StateMachine& machine, bool in_pieces);
// Makes `calls` again. Errors are ignored: they show in later results.
void RepeatCalls(const CommittedLog& log, raft::StateMachine& machine,
                 CallSpan calls);
// The calls that lead to `position` without a fault.
MachineHistory AppliesUpTo(const CommittedLog& log, size_t position,
                           bool repeats);
// The calls of the first replica that applied `committed`, before it did.
MachineHistory CallsOfFirstReplica(const Committed& committed);
// The writer's calls before TakePicture.
CallSpan CallsBefore(const WrittenSnapshot& written);
// Takes a picture and writes it. An error gives no bytes.
std::string SnapshotOf(raft::StateMachine& machine);
// Returns the bytes that `picture` writes.
raft::Result<std::string> BytesOf(const raft::StateMachine::Picture& picture);

}  // namespace harness::node_sim
