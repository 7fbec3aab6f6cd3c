#include "harness/action/named/node_faults.h"

#include <algorithm>
#include <utility>
#include <vector>

namespace harness {
namespace node_fault {
namespace {

NamedAction Row(NodeFault fault, std::string_view name,
                std::vector<Parameter> parameters, std::string_view sentence) {
  parameters.insert(parameters.begin(), kNodeParameter);
  return {name, Verb::kFail, FailOption(fault, 0), std::move(parameters),
          sentence};
}

NamedAction InterruptedRow(Verb verb, std::string_view name,
                           std::string_view sentence) {
  return {name, verb, 1, {kNodeParameter, kBy, kPoint}, sentence};
}

NamedAction CallRow(NodeCall call, std::string_view name,
                    std::vector<Parameter> parameters,
                    std::string_view sentence) {
  parameters.insert(parameters.begin(), kNodeParameter);
  return {name, Verb::kCall, std::to_underlying(call), std::move(parameters),
          sentence};
}

uint64_t RowOptionOf(const Action& action) {
  if (action.verb == Verb::kCall) return action.option;
  if (action.verb != Verb::kFail) return IsInterrupted(action) ? 1 : 0;
  return (action.option / kGroupOptions * kGroupOptions) +
         (action.option % kNodeFaults);
}

// NOLINTNEXTLINE(readability-function-size): one row for each fault.
std::vector<NamedAction> Rows() {
  using enum NodeFault;
  return {
      Row(kDiskError, "disk_error", {kOperation},
          "File operation number `operation` from here fails."),
      Row(kSyncError, "fsync_error", {kOperation},
          "The fsync number `operation` from here fails."),
      Row(kSnapshotDiskError, "snapshot_disk_error", {kOperation},
          "That file operation of the snapshot thread fails."),
      Row(kPowerCut, "power_cut", {kOperation},
          "The power fails before that operation that changes a file, also "
          "inside a task."),
      Row(kSnapshotError, "snapshot_error", {},
          "The function that writes the next snapshot returns an error."),
      Row(kApplyError, "apply_error", {}, "The next `Apply` returns an error."),
      Row(kRestoreError, "restore_error", {},
          "The next `Restore` returns an error."),
      Row(kException, "machine_throws", {},
          "The next call of the state machine throws."),
      Row(kStop, "stop", {}, "The application calls `Stop`."),
      Row(kPause, "pause", {kTicks},
          "The process is paused while its clock runs."),
      Row(kSlowApply, "stall_apply", {kTicks}, "The apply thread stalls."),
      Row(kSlowAppend, "stall_append", {kTicks}, "The append thread stalls."),
      Row(kSlowSnapshots, "stall_snapshots", {kTicks},
          "The snapshot thread and the read thread stall."),
      Row(kWipedCopy, "wiped_copy", {kPeer},
          "A copy of the member starts with an empty directory, and contacts "
          "the first other running node from `peer` on."),
      Row(kOlderCopy, "older_copy", {kSevenths},
          "A copy of the member starts with an older directory. With a state "
          "on disk, it keeps the log and has that share of the commands."),
      Row(kForeignMember, "foreign_member", {kPeer, kDiffersIn},
          "A member of another cluster sends a heartbeat to the first other "
          "running node from `peer` on."),
      Row(kUnreadableSnapshot, "unreadable_snapshot", {kPart},
          "The newest snapshot cannot be read until a restart or the liveness "
          "phase."),
      Row(kMissingSnapshot, "lose_snapshot", {},
          "The newest snapshot is missing when it is read for a peer or "
          "removed, until the node replaces it or restarts."),
      Row(kUnreadableSegment, "unreadable_segment", {kSegment},
          "A log segment cannot be read until a restart or the liveness "
          "phase."),
      Row(kDamagedChunk, "damaged_chunk", {kBit},
          "The next snapshot chunk arrives with a flipped bit."),
      Row(kSlowReads, "stall_reads", {kTicks},
          "The read thread stalls. It reads old entries, and the files of "
          "snapshot transfers."),
      Row(kFalseLoss, "false_loss", {},
          "The node's next snapshot or chunk that arrives is reported as "
          "lost."),
      Row(kFlippedBit, "flip_file_bit", {kFile},
          "The process is killed, and a bit of a file flips."),
      Row(kZeroedRange, "zero_file_range", {kFile},
          "The process is killed, and a range of a file is zeroed."),
      Row(kCutFile, "cut_file", {kFile},
          "The process is killed, and a file loses its end."),
      Row(kMissingFile, "lose_file", {kFile},
          "The process is killed, and a file is lost."),
      Row(kTwoDamagedFiles, "damage_two_files", {kFile},
          "The process is killed, and 2 files other than `synced` are "
          "damaged."),
      Row(kRottedSnapshot, "rot_snapshot", {kBit},
          "The newest snapshot has a flipped bit when it is read for a peer, "
          "until the node replaces it or restarts."),
      Row(kFileError, "file_error", {kCall, kNthCall},
          "Call number `nth` of this kind from here fails, even after a "
          "restart."),
      Row(kFileFault, "file_fault",
          {file_site::kCall, file_site::kFile, file_site::kThread, kNthAtSite,
           kEffect},
          "The effect strikes that thread's call number `nth` from here on "
          "such a file, even after a restart. Several such faults can wait."),
      InterruptedRow(Verb::kReady, "interrupted_ready",
                     "As `ready`, but another thread runs a round at that "
                     "[preemption point](node-simulation.md#preemption)."),
      InterruptedRow(Verb::kSync, "interrupted_sync", "The same for `sync`."),
      InterruptedRow(Verb::kApply, "interrupted_apply",
                     "The same for `apply`."),
      InterruptedRow(Verb::kHear, "interrupted_hear", "The same for `hear`."),
      CallRow(NodeCall::kReadLocally, "read_locally", {kKey},
              "The application calls `ReadLocally`. `key` selects the query."),
      CallRow(NodeCall::kCapture, "capture", {},
              "The application calls `Capture`, and writes the state."),
      CallRow(NodeCall::kGetStatus, "get_status", {},
              "The application calls `GetStatus`, `GetGlance` and "
              "`GetIdentity`."),
      CallRow(NodeCall::kWaitForLeader, "wait_for_leader", {},
              "The application calls `WaitForLeader` for 1 tick."),
      CallRow(NodeCall::kBlockNextCall, "block_next_call", {},
              "The next call that has a blocking form uses it, with a deadline "
              "of 1 tick."),
  };
}

}  // namespace
}  // namespace node_fault

const ActionTable& NodeFaults() {
  static const ActionTable table = {"The threaded node", node_fault::Rows(),
                                    NodeOptionNames(), node_fault::RowOptionOf};
  return table;
}

std::optional<NodeFault> NodeFaultOf(uint64_t option) {
  static const auto faults = static_cast<uint64_t>(
      std::ranges::count(NodeFaults().rows, Verb::kFail, &NamedAction::verb));
  const uint64_t number =
      (option / kGroupOptions * kNodeFaults) + (option % kNodeFaults);
  if (number >= faults) return std::nullopt;
  return static_cast<NodeFault>(number);
}

Action Interrupted(Action work, uint64_t worker, uint64_t point) {
  work.option = 1;
  return WithDigits(
      work, {{node_fault::kBy, worker}, {node_fault::kPoint, point - 1}});
}

}  // namespace harness
