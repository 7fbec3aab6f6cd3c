// Settings: the options of a run of servers (docs/settings.md).
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "harness/action/backend/cluster.h"
#include "harness/backends/server/os/event_queue.h"
#include "harness/world/option_row.h"

namespace harness::server_sim {

// The shortest election timeout of kv_server, E in the manual.
inline constexpr Micros kElectionTimeout = kSecond;
// 40 longest election timeouts.
inline constexpr Micros kElectionBound = 80 * kElectionTimeout;

// The documented time limits.
inline constexpr Micros kSilenceLimit = 5 * kSecond;
inline constexpr Micros kSnapshotAnswerLimit = 60 * kSecond;

// A steady load and a soak test need a quorum beside a disturbed member.
inline constexpr uint64_t kUndisturbedNodesMin = 3;

enum class Phase : uint8_t { kFaults, kLoad, kLoadOnDisk, kSoak, kSoakOnDisk };

struct Settings {
  Setup setup;
  Phase phase = Phase::kFaults;

  uint64_t link_kb_per_s = 0;
  uint64_t rtt_ms = 0;
  uint64_t fsync_ms = 0;
  uint64_t snapshot_every = 0;  // 0: by the size of the log.

  // Drawn for kFaults. For the limits, 0 is the shipped value.
  uint64_t requests_per_s = 0;
  uint64_t buffer_bytes = 0;
  uint64_t fragments = 0;
  uint64_t digests = 0;
  uint64_t leases = 0;
  uint64_t log_kept = 0;
  uint64_t chunk_bytes = 0;
  uint64_t outbox_messages = 0;
  uint64_t client_connections = 0;
  uint64_t value_bytes_max = 0;
  uint64_t quota_bytes = 0;
  uint64_t outbox_bytes = 0;
  uint64_t frame_bytes = 0;
  uint64_t snapshot_post_bytes = 0;
  uint64_t head_bytes = 0;
  uint64_t linger_ms = 0;
  uint64_t retransmits = 0;
  uint64_t progress_ms = 0;
  uint64_t redial_ms = 0;
  uint64_t probing_ms = 0;
  uint64_t snapshot_response_ms = 0;
  uint64_t sessions_kept = 0;
  uint64_t redirects = 0;
  uint64_t compat = 0;
  uint64_t pre_vote = 0;
  uint64_t tick_ms = 0;
  uint64_t timeout_ms = 0;
  uint64_t batch_delay_ms = 0;
  uint64_t cluster_id = 0;
  uint64_t small_files = 0;

  // Drawn for the load phases.
  uint64_t write_percent = 0;  // Of the link's rate.
  uint64_t writes_per_s = 0;
  uint64_t reads_per_s = 0;
  uint64_t state_kb = 0;
  uint64_t streamed = 0;  // The state on disk restores in pieces.

  // Drawn for the soak phases.
  uint64_t value_bytes = 0;
  uint64_t cache_bytes = 0;
  uint64_t reconnections = 0;
  uint64_t elections = 0;
  uint64_t refusals = 0;
  uint64_t catch_ups = 0;

  bool is_load() const {
    return phase == Phase::kLoad || phase == Phase::kLoadOnDisk;
  }
  bool is_soak() const { return phase >= Phase::kSoak; }
  // Members are plain nodes with a state on disk, instead of kv_server.
  bool is_on_disk() const {
    return phase == Phase::kLoadOnDisk || phase == Phase::kSoakOnDisk;
  }
  // The shipped quota depends on the machine.
  uint64_t quota() const { return quota_bytes != 0 ? quota_bytes : 1 << 30; }
  // The most bytes of the head of a client's request.
  uint64_t head_bytes_max() const {
    return head_bytes != 0 ? head_bytes : 16 << 10;
  }

  // How long a connection between members may carry nothing, and how long the
  // response to a snapshot may take. The checks use the documented defaults,
  // and do not read them from the product.
  Micros silence_limit() const {
    return progress_ms != 0 ? progress_ms * kMillisecond : kSilenceLimit;
  }
  Micros snapshot_response_limit() const {
    return snapshot_response_ms != 0 ? snapshot_response_ms * kMillisecond
                                     : kSnapshotAnswerLimit;
  }

  // B and W of the manual, in bytes per second.
  uint64_t link_rate() const { return 1000 * link_kb_per_s; }
  uint64_t write_rate() const { return link_rate() * write_percent / 100; }
};

using SettingsRow = OptionRow<Settings>;
const std::vector<SettingsRow>& SettingsRows();

std::vector<Option> ServerOptions();
// A missing option has its first value. In a soak test, small limits replace
// the shipped ones.
Settings SettingsOf(const Cluster& cluster);
// Draws the phase, unless `pinned` has it, and then the members and the options
// of that phase.
void DrawCluster(std::span<const std::string> pinned, uint64_t seed,
                 Cluster& cluster);
// The `name=value` of each option that is outside the load phase's premise.
std::vector<std::string> OutsidePremise(const Settings& settings);

}  // namespace harness::server_sim
