#include "harness/backends/node/settings.h"

#include <algorithm>
#include <string>

#include "harness/backends/node/node_disk.h"
#include "harness/world/random.h"
#include "raft/base/payload.h"

namespace harness::node_sim {

namespace {

// `Part` is one of the bases of LibraryOptions.
template <typename Part>
Part LibraryOptionsOf(const Settings& settings) {
  LibraryOptions options;
  for (const SettingsRow& row : SettingsRows()) {
    if (row.set != nullptr) row.set(options, settings.*row.member);
  }
  return static_cast<Part&&>(options);
}

}  // namespace

Settings SettingsOf(const Cluster& cluster) {
  Settings settings = {.setup = cluster.setup};
  ReadOptions(SettingsRows(), cluster.settings.options, settings);
  if (settings.old_changes != 0) {
    settings.identity = static_cast<uint64_t>(raft::IdentityMode::kOff);
    settings.digests = 0;
  }
  return settings;
}

Cluster DefaultNodeCluster() {
  Cluster cluster = {{.drive = static_cast<uint64_t>(Drive::kNode),
                      .empty_repeated_probes = 1}};
  for (const SettingsRow& row : SettingsRows()) {
    if (!row.standard) continue;
    cluster.settings.options.emplace_back(row.name, row.TextOf(*row.standard));
  }
  return cluster;
}

Capabilities CapabilitiesOf(const Cluster& cluster) {
  using enum Capability;
  if (cluster.settings.calls_only)
    return {kRead, kLibrary, kLabels, kWorkload, kForksByReplay, kCallsOnly};
  const Settings settings = SettingsOf(cluster);
  Capabilities can = {kLog,        kRead,         kChange,       kLearners,
                      kTransfer,   kCrash,        kDuplicate,    kLibrary,
                      kInputQueue, kCountedTicks, kLoopback,     kOwnFaults,
                      kLabels,     kWorkload,     kForksByReplay};
  can.Set(kOverlappingCalls, settings.calls_max > 2);
  can.Set(kYieldsWhenSick, settings.yields_when_sick != 0);
  return can;
}

invariants::Mechanisms MechanismsOf(const Settings& settings,
                                    const Workload& workload) {
  const bool retries = workload.retries;
  namespace has = invariants::has;
  invariants::Mechanisms mechanisms =
      has::kCauses | has::kUnsyncedWrites | has::kAsyncWrites | has::kFiles |
      has::kReadThread | has::kBackgroundReads | has::kVoteFilter | has::kNode;
  const bool has_ids =
      settings.identity != static_cast<uint64_t>(raft::IdentityMode::kOff);
  if (has_ids) mechanisms |= has::kIds;
  if (settings.snapshot_every != 0) mechanisms |= has::kSnapshots;
  // Peers announce with their ids that they take chunks.
  if (settings.snapshot_chunk_bytes != kWholeSnapshots && has_ids) {
    mechanisms |= has::kChunks;
  }
  if (settings.batch_delay != 0 && settings.calls_max > 1) {
    mechanisms |= has::kBatching;
  }
  if (retries) mechanisms |= has::kSessions;
  if (retries && settings.idempotent != 0) mechanisms |= has::kIdempotentCalls;
  if (settings.unequal_timeouts != 0) mechanisms |= has::kUnequalTimeouts;
  if (settings.yields_when_sick != 0) mechanisms |= has::kYielding;
  if (settings.result_bytes_max != kAnyResults) mechanisms |= has::kResultLimit;
  if (settings.admit != 0 && settings.reserve_bytes != 0) {
    mechanisms |= has::kAdmission;
  }
  if (settings.old_changes == 0) mechanisms |= has::kReceipts;
  if (settings.ChecksChanges()) mechanisms |= has::kChangeChecks;
  if (settings.delivers_at_most_once == 0) mechanisms |= has::kDuplicates;
  if (settings.setup.empty_repeated_probes != 0)
    mechanisms |= has::kEmptyProbes;
  if (settings.clock_start != 0) mechanisms |= has::kLateClock;
  if (settings.snapshot_bytes_max < raft::kSnapshotDataBytesMax) {
    mechanisms |= has::kSnapshotLimit;
  }
  if (settings.digests != 0) mechanisms |= has::kDigests;
  if (settings.damage != 0 && SurvivesDamage(settings, workload)) {
    mechanisms |= has::kDamage;
    if (has_ids && settings.term_bound_step != UINT64_MAX &&
        settings.setup.nodes >= 3)
      mechanisms |= has::kRepair;
  }
  if (settings.preemption != 0 && MayPreempt(workload))
    mechanisms |= has::kPreemption;
  if (settings.command_bytes_max < raft::NodeOptions().command_bytes_max)
    mechanisms |= has::kCommandLimit;
  if (workload.open != nullptr) mechanisms |= has::kStateOnDisk;
  if (workload.open_log != nullptr) {
    mechanisms &= ~(has::kFiles | has::kReadThread | has::kBackgroundReads |
                    has::kChunks | has::kAdmission);
  }
  return mechanisms;
}

bool SurvivesDamage(const Settings& settings, const Workload& workload) {
  return settings.detects_lost_tail != 0 && workload.open_log == nullptr;
}

uint64_t DrawTimeout(const Settings& settings, uint64_t seed) {
  const uint64_t shortest = settings.setup.election_tick;
  if (settings.unequal_timeouts == 0) return shortest;
  // The two extremes are as likely as all values between them.
  const uint64_t draw = Random(seed).Below(6 * shortest);
  return std::clamp(draw, 2 * shortest, 4 * shortest) - shortest;
}

std::chrono::milliseconds DrawStartTime(const Settings& settings,
                                        uint64_t seed) {
  if (settings.clock_start == 0) return {};
  const uint64_t ticks =
      1 + Random(~seed).Below(4 * settings.setup.election_tick);
  return std::chrono::milliseconds(settings.clock_start) -
         (ticks * kTickLength);
}

std::optional<Settings> WithRaisedLimits(Settings settings) {
  const raft::NodeOptions standard;
  if (settings.command_bytes_max == standard.command_bytes_max &&
      settings.snapshot_bytes_max == standard.snapshot_bytes_max) {
    return std::nullopt;
  }
  settings.command_bytes_max = standard.command_bytes_max;
  settings.snapshot_bytes_max = standard.snapshot_bytes_max;
  return settings;
}

raft::NodeOptions NodeOptionsOf(const Settings& settings, raft::NodeId id) {
  auto options = LibraryOptionsOf<raft::NodeOptions>(settings);
  options.config = CoreConfigOf(settings.setup.Of(id), id);
  if (id <= settings.setup.members()) {
    for (raft::NodeId peer = 1; peer <= settings.setup.nodes; ++peer) {
      options.founders.push_back(
          {.id = peer, .context = raft::Payload(std::to_string(peer))});
    }
  }
  return options;
}

raft::durable::DiskOptions DiskOptionsOf(const Settings& settings) {
  auto options = LibraryOptionsOf<raft::durable::DiskOptions>(settings);
  options.log_directory = kLogDirectory;
  options.snapshot_directory = kSnapshotDirectory;
  return options;
}

}  // namespace harness::node_sim
