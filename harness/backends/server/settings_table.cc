// The row of each option of the server simulation.
#include <string_view>
#include <utility>
#include <vector>

#include "harness/backends/server/settings.h"
#include "harness/world/option_row.h"

namespace harness::server_sim {
namespace {

// Independent draws would rarely let one snapshot travel in chunks for long.
constexpr Combination kLongTransfers = {"long transfers", 4, runs::kFaults};
// Frequent snapshots of a large state would take most of the CPU time.
constexpr Combination kUnderLoad = {"under load", 1, runs::kLoad};

// An option of the server itself, whose first value is the shipped one.
SettingsRow Shipped(std::string_view name, SettingsRow::Member member,
                    const std::vector<OptionValue>& values,
                    std::string_view help) {
  return SettingsRow(name, member, values, help).Default(values.front().number);
}

}  // namespace

// The minimizer moves only towards the first value, so it keeps the premise.
// NOLINTNEXTLINE(readability-function-size): a table.
const std::vector<SettingsRow>& SettingsRows() {
  using Row = SettingsRow;
  using S = Settings;
  using runs::kFaults, runs::kLoad, runs::kSoak;
  static const std::vector<Row> rows = {
      Row("link_kb_per_s", &S::link_kb_per_s,
          {1000, 2000, 500, 250, {20'000, 0}},
          "The rate of each link between members."),
      Row("rtt_ms", &S::rtt_ms, {1, 10, 40, 100, {400, 0}},
          "The round trip of each link between members."),
      Row("fsync_ms", &S::fsync_ms, {1, 5, 20, 50, {200, 0}},
          "The longest fsync."),
      Shipped("snapshot_every", &S::snapshot_every, {0, 500, 20, 10},
              "Entries between snapshots. 0: by the size of the log, or 20 in "
              "a soak test.")
          .For(kFaults | kLoad)
          .With(kLongTransfers, {10})
          .With(kUnderLoad, {0, 500}),
      // They take most of the CPU time of a run that has them.
      Row("requests_per_s", &S::requests_per_s, {{0, 6}, 10, 50, {500, 0}},
          "Background requests.")
          .For(kFaults)
          .With(kLongTransfers, {0}),
      Row("buffer_bytes", &S::buffer_bytes, {4U << 20U, 65'536, 4096, 512, 64},
          "The size of socket buffers. A small one also shortens the round "
          "trip, so that the link keeps its rate.")
          .For(kFaults),
      Row("fragments", &S::fragments, {0, 1},
          "1: a read of a socket may end at any byte."),
      Shipped("leases", &S::leases, {0, 1}, "1: members serve lease reads.")
          .For(kFaults | kSoak),
      Shipped("log_kept", &S::log_kept, {0, 10, 2},
              "The entries that stay before a snapshot (`NodeOptions`).")
          .For(kFaults | kSoak)
          .With(kLongTransfers, {2}),
      Shipped("chunk_bytes", &S::chunk_bytes, {0, 5000, 2000},
              "`DiskOptions::snapshot_chunk_bytes`.")
          .For(kFaults | kSoak)
          .With(kLongTransfers, {2000}),
      Shipped("outbox_messages", &S::outbox_messages, {0, 4},
              "`OutboxLimits::messages_max`.")
          .For(kFaults),
      Shipped("client_connections", &S::client_connections, {0, 64, 8},
              "`ServerLimits::connections_max` for clients.")
          .For(kFaults)
          .With(kLongTransfers, {0}),
      Shipped("value_bytes_max", &S::value_bytes_max, {0, 50'000},
              "The longest value.")
          .For(kFaults),
      Shipped("quota_bytes", &S::quota_bytes, {0, 70'000},
              "As `--quota-bytes`. 0: 1 GiB.")
          .For(kFaults)
          .With(kLongTransfers, {0}),
      Row("write_percent", &S::write_percent, {5, 10, 25, {60, 0}},
          "The share of a link's rate that writes take.")
          .For(kLoad),
      Row("writes_per_s", &S::writes_per_s, {40, 100}, "The rate of writes.")
          .For(kLoad),
      Row("reads_per_s", &S::reads_per_s, {0, 20, 50, 400},
          "The rate of reads.")
          .For(kLoad),
      Row("state_kb", &S::state_kb, {0, 1000, 3000, {30'000, 0}},
          "The size of the state.")
          .For(kLoad),
      Row("streamed", &S::streamed, {1, 0},
          "1: a state on disk restores in pieces.")
          .For(kLoad),
      Shipped(
          "digests", &S::digests, {1, 0},
          "0: members send no digests, as with a state machine that has none.")
          .For(kFaults | kLoad),
      Shipped("outbox_bytes", &S::outbox_bytes, {{0, 3}, 3000},
              "`OutboxLimits::bytes_max`.")
          .For(kFaults),
      Shipped("frame_bytes", &S::frame_bytes, {{0, 3}, 4096},
              "`PeerOptions::frame_bytes_max`.")
          .For(kFaults)
          .With(kLongTransfers, {0}),
      Shipped("snapshot_post_bytes", &S::snapshot_post_bytes, {{0, 3}, 3000},
              "`PeerOptions::snapshot_bytes_max`.")
          .For(kFaults),
      Shipped("head_bytes", &S::head_bytes, {0, 1024},
              "`ServerLimits::head_bytes_max`, for clients and peers.")
          .For(kFaults | kLoad),
      Shipped("linger_ms", &S::linger_ms, {0, 3000},
              "`ServerLimits::linger` for clients.")
          .For(kFaults | kLoad),
      Row("retransmits", &S::retransmits, {0, 1},
          "1: a cut stops both directions of a connection, which then waits "
          "for its next [retransmission](server-simulation.md#faults).")
          .For(kFaults | kLoad),
      Shipped(
          "progress_ms", &S::progress_ms, {0, 2400, 9000},
          "`PeerTimes::progress` and `introduced`, and 3 times `heartbeat`.")
          .For(kFaults),
      Shipped("redial_ms", &S::redial_ms, {0, 20, 1000}, "`PeerTimes::redial`.")
          .For(kFaults),
      Shipped("probing_ms", &S::probing_ms, {0, 700}, "`PeerTimes::probing`.")
          .For(kFaults | kLoad),
      Shipped("snapshot_response_ms", &S::snapshot_response_ms, {0, 12'000},
              "`PeerTimes::snapshot_answer`.")
          .For(kFaults),
      Shipped("sessions_kept", &S::sessions_kept, {0, 2},
              "The clients whose sessions the store keeps at least.")
          .For(kFaults | kLoad),
      Shipped("redirects", &S::redirects, {1, 0, 2, 3},
              "0: members announce no client URL, so a follower passes a "
              "membership change on to the leader. 2: `--listen 0.0.0.0`. 3: "
              "`--advertise`.")
          .For(kFaults | kLoad),
      Shipped("compat", &S::compat, {{0, 7}, 1},
              "1: `--compat raftexample`. The requests that it lacks and "
              "`flip_bit` are no-ops.")
          .For(kFaults)
          .With(kLongTransfers, {0}),
      Shipped("pre_vote", &S::pre_vote, {{1, 3}, 0},
              "0: members campaign without a pre-vote. Under load, `outage` is "
              "then ignored.")
          .For(kFaults | kLoad),
      Shipped("tick_ms", &S::tick_ms, {100, 200, 50},
              "As `--tick`. The election timeout stays 1 s.")
          .For(kFaults),
      Shipped("timeout_ms", &S::timeout_ms, {5000, 2000}, "As `--timeout`.")
          .For(kFaults),
      Shipped("batch_delay_ms", &S::batch_delay_ms, {5, 0, 20},
              "As `--batch-delay`.")
          .For(kFaults | kLoad),
      Shipped("cluster_id", &S::cluster_id, {0, 4096},
              "As `--cluster-id`. 0: it is derived.")
          .For(kFaults | kLoad),
      Shipped("small_files", &S::small_files, {0, 1},
              "1: log segments have 16 KiB, and 1,000 bytes of entries stay in "
              "memory.")
          .For(kFaults),
      Row("value_bytes", &S::value_bytes, {20, 300},
          "The size of each written value.")
          .For(kSoak),
      Row("cache_bytes", &S::cache_bytes, {20'000, 1000},
          "The bytes of the newest entries that stay in memory "
          "(`DiskOptions`).")
          .For(kSoak),
      Row("reconnections", &S::reconnections, {0, 1},
          "1: each cycle resets all connections.")
          .For(kSoak),
      Row("elections", &S::elections, {0, 1},
          "1: each cycle has a leadership transfer or the loss of the leader.")
          .For(kSoak),
      Row("refusals", &S::refusals, {0, 1},
          "1: some requests are too long, fail their condition, or come in a "
          "burst past `calls_max`.")
          .For(kSoak),
      Row("catch_ups", &S::catch_ups, {0, 1},
          "1: in each cycle, a follower is cut off until it needs a snapshot.")
          .For(kSoak),
  };
  return rows;
}

}  // namespace harness::server_sim
