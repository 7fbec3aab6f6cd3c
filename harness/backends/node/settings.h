// Settings: the options of the simulated nodes beyond those in a Setup.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <vector>

#include "harness/action/backend/backend.h"
#include "harness/backends/node/workload.h"
#include "harness/world/option_row.h"
#include "harness/world/setup.h"
#include "invariants/goal_needs.h"
#include "raft/cluster/node/node_options.h"
#include "raft/durable/disk_storage/disk_storage.h"
#include "raft/transport/node_messages.h"
#include "raft/types.h"

namespace harness::node_sim {

inline constexpr std::chrono::milliseconds kTickLength{10};
// The `snapshot_chunk_bytes` with which a snapshot is one chunk.
inline constexpr uint64_t kWholeSnapshots = uint64_t{4} << 20U;
// The `result_bytes_max` that no run reaches.
inline constexpr uint64_t kAnyResults = uint64_t{16} << 20U;

// settings_table.cc has the row of each option.
struct Settings {
  Setup setup;
  uint64_t identity = 0;  // A raft::IdentityMode.
  uint64_t round_tasks = 0;
  uint64_t cold_start = 0;
  uint64_t deadline_ticks = 0;
  uint64_t callback_retries = 0;
  uint64_t burst = 0;
  uint64_t batch_delay = 0;
  uint64_t idempotent = 0;
  uint64_t delivers_at_most_once = 0;
  uint64_t calls_max = 0;
  uint64_t messages_max = 0;
  uint64_t batches_max = 0;
  uint64_t snapshot_every = 0;
  uint64_t log_kept = 0;
  uint64_t log_kept_max = 0;
  uint64_t snapshots_kept = 0;
  uint64_t segment_bytes = 0;
  uint64_t preallocate = 0;
  uint64_t cache_bytes = 0;
  uint64_t page_bytes = 0;
  uint64_t reserve_bytes = 0;
  uint64_t snapshot_chunk_bytes = 0;
  uint64_t unequal_timeouts = 0;
  uint64_t yields_when_sick = 0;
  uint64_t result_bytes_max = 0;
  uint64_t admit = 0;
  uint64_t old_changes = 0;
  uint64_t equal_bytes = 0;
  uint64_t clock_start = 0;  // In milliseconds.
  uint64_t command_bytes_max = 0;
  uint64_t message_bytes_max = 0;
  uint64_t snapshot_bytes_max = 0;
  uint64_t snapshot_log_bytes_min = 0;
  uint64_t log_kept_bytes = 0;
  uint64_t log_kept_bytes_max = 0;
  uint64_t open_segments_max = 0;
  uint64_t detects_lost_tail = 0;
  uint64_t term_bound_step = 0;
  uint64_t digests = 0;  // The number of schemes among the nodes.
  uint64_t damage = 0;
  uint64_t preemption = 0;
  uint64_t other_calls = 0;
  uint64_t manual_ticks = 0;
  uint64_t waived_checks = 0;  // Bit 0: the quorum. Bit 1: promotions.
  uint64_t absent_member = 0;
  uint64_t volatile_logs = 0;
  uint64_t disks_stay_full = 0;
  uint64_t short_write_bytes = 0;
  uint64_t start_operations_spared = 0;
  uint64_t snapshot_report_timeouts = 0;

  // True if the node does not start before the liveness phase.
  bool IsAbsent(raft::NodeId id) const {
    return absent_member != 0 && id == setup.nodes && id >= 3;
  }
  bool SendsEqualBytes() const { return equal_bytes != 0 && old_changes == 0; }
  raft::ChangeWaivers waivers() const {
    return {.may_lose_quorum = (waived_checks & 1U) != 0,
            .may_promote_lagging_learner = (waived_checks & 2U) != 0};
  }
  bool ChecksChanges() const { return waived_checks != 3; }
};

struct LibraryOptions : raft::NodeOptions, raft::durable::DiskOptions {};
using SettingsRow = OptionRow<Settings, LibraryOptions>;
const std::vector<SettingsRow>& SettingsRows();

// An option that `cluster` does not set has its first value. `old_changes`
// turns the ids and the digests off, as it does in the library.
Settings SettingsOf(const Cluster& cluster);

// The options have the library's defaults.
Cluster DefaultNodeCluster();

Capabilities CapabilitiesOf(const Cluster& cluster);
// Returns what the nodes have besides the mechanisms that their Setup selects.
invariants::Mechanisms MechanismsOf(const Settings& settings,
                                    const Workload& workload);

// False if damage to a node's files is outside the fault model, or if the
// workload has files that a repair would have to set aside.
bool SurvivesDamage(const Settings& settings, const Workload& workload);

// A workload's own log may post a task while it holds a mutex that the
// simulator does not see, and the nested worker could then deadlock.
inline bool MayPreempt(const Workload& workload) {
  return workload.open_log == nullptr;
}

// The election timeout for one start of a node: up to 3 times the setup's.
uint64_t DrawTimeout(const Settings& settings, uint64_t seed);

// The time at one start of a node: a few ticks below `clock_start`.
std::chrono::milliseconds DrawStartTime(const Settings& settings,
                                        uint64_t seed);

// Returns `settings` without the limits that can forbid progress, as an
// operator would raise them; nothing if it has none.
std::optional<Settings> WithRaisedLimits(Settings settings);

// The caller sets the executor, the watcher and `on_failure`.
raft::NodeOptions NodeOptionsOf(const Settings& settings, raft::NodeId id);
raft::durable::DiskOptions DiskOptionsOf(const Settings& settings);

}  // namespace harness::node_sim
