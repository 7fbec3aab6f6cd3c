#include "harness/backends/node/checks/snapshot_outcomes.h"

#include <algorithm>
#include <utility>

#include "harness/backends/node/events.h"
#include "raft/cluster/node/log_sizes.h"
#include "raft/cluster/node/node_options.h"

namespace harness::node_sim {

void SnapshotOutcomes::CheckIdle() {
  const bool is_excused =
      observer_.ExcusesSnapshot(std::exchange(idle_at_, run_.facts.Advance()));
  if (is_excused) excused_ = machine_.snapshot_position();
  CheckFailures(is_excused);
  if (std::exchange(position_, machine_.position()) != machine_.position())
    CheckNoneIsDue();
}

void SnapshotOutcomes::CheckFailures(bool is_excused) {
  const uint64_t failures = process_.node().GetGlance().snapshot_counts.failed;
  const uint64_t errors = disk_.damage().snapshot_errors;
  const bool has_failed = std::exchange(failures_, failures) != failures;
  const bool had_error = std::exchange(file_errors_, errors) != errors;
  if (has_failed && !is_excused) {
    run_.events.Violate(kRefusalsHaveACause, "snapshot",
                        "a snapshot fails on node {} without a fault: {}",
                        node_, process_.node().GetGlance().complaint);
  } else if (had_error && !has_failed) {
    run_.events.Violate(kFailuresStopTheNode, "snapshot_ignores_error",
                        "node {} reports no failed snapshot, although a file "
                        "operation of its snapshot thread has failed",
                        node_);
  }
}

// A state on disk owes no snapshot for the entries that it had at the start.
size_t SnapshotOutcomes::LastPosition() {
  if (excused_ == machine_.snapshot_position()) return excused_;
  const raft::Index saved =
      std::max(disk_.NewestSnapshot(), machine_.opened_at().value_or(0));
  return std::min(std::max(excused_, run_.oracle.PositionAt(saved)),
                  machine_.position());
}

// It counts only the entries that the state machine saw, so it underestimates.
void SnapshotOutcomes::CheckNoneIsDue() {
  const uint64_t every = run_.settings.snapshot_every;
  if (every == 0) return;
  const size_t from = LastPosition();
  const size_t entries = machine_.position() - from;
  // A checkpoint ends one entry early.
  const size_t slack = machine_.opened_at() ? 1 : 0;
  if (entries <= slack) return;
  bool is_due = entries - slack >= every;
  if (every == raft::kSnapshotAutomatically) {
    uint64_t bytes = 0;
    for (size_t at = from; at < machine_.position(); ++at) {
      bytes += raft::LogSizes::kOverheadBytes +
               run_.oracle.log()[at].entry.data.size();
    }
    is_due = bytes >= std::max(run_.settings.snapshot_log_bytes_min,
                               run_.snapshot_bytes[node_]);
  }
  if (!is_due) return;
  run_.events.Violate(kResourcesAreBounded, "snapshot_due",
                      "node {} is idle with {} entries since its last "
                      "snapshot, so its log grows without a bound",
                      node_, entries);
}

}  // namespace harness::node_sim
