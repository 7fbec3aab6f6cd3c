// The row of each option of a simulated node.
#include <algorithm>
#include <chrono>
#include <vector>

#include "harness/backends/node/scaled_limits.h"
#include "harness/backends/node/settings.h"
#include "harness/world/option_row.h"

namespace harness::node_sim {
namespace {

// A follower that lags soon needs a snapshot, and gets it in chunks.
constexpr Combination kChunks = {"chunks", 4};
// A follower learns that its leader has no space for a proposal.
constexpr Combination kRefusalsForSpace = {"refusals for space", 8};

// The limits are small, so that short runs reach them.
// NOLINTNEXTLINE(readability-function-size): a table.
std::vector<SettingsRow> MakeRows() {
  using Row = SettingsRow;
  using S = Settings;
  using std::chrono::milliseconds;
  const raft::NodeOptions standard;
  return {
      Row("identity", &S::identity,
          {{0, 1, "off"}, {1, 1, "checked"}, {2, 1, "derived"}},
          "Which ids of the cluster and the directories the members compare.")
          .With(kChunks, {1, 2})
          .Sets(LIBRARY_FIELD(NodeOptions::identity)),
      Row("round_tasks", &S::round_tasks, {{SIZE_MAX, 1, "all"}, 1, 3},
          "The most tasks in one round of a worker."),
      Row("cold_start", &S::cold_start, {0, 1},
          "1: the first start of a node is also scheduled action by action."),
      Row("deadline_ticks", &S::deadline_ticks, {100, 1, 3, 15},
          "The deadline of each call."),
      Row("callback_retries", &S::callback_retries, {0, 5},
          "How often a callback repeats a refused call."),
      Row("burst", &S::burst, {0, 20},
          "How many more times a client sends some of its commands at once."),
      Row("batch_delay", &S::batch_delay, {0, 1},
          "The milliseconds that a batch may wait for more commands.")
          .Default(standard.batch_delay_max / milliseconds(1))
          .Sets("NodeOptions::batch_delay_max",
                [](LibraryOptions& options, uint64_t ms) {
                  options.batch_delay_max = milliseconds(ms);
                }),
      Row("idempotent", &S::idempotent, {0, 1},
          "1: clients that retry use `ProposeIdempotent`."),
      Row("delivers_at_most_once", &S::delivers_at_most_once, {0, 1},
          "1: the transport duplicates no message.")
          .With(kRefusalsForSpace, {1})
          .Sets(LIBRARY_FIELD(NodeOptions::delivers_at_most_once)),
      Row("calls_max", &S::calls_max, {8192, 1, 2, 40}, "The most open calls.")
          .Sets(LIBRARY_FIELD(NodeOptions::calls_max)),
      Row("messages_max", &S::messages_max, {4096, 4, 16},
          "The most messages that wait for the loop.")
          .Sets(LIBRARY_FIELD(NodeOptions::messages_max)),
      Row("batches_max", &S::batches_max, {64, 1, 2},
          "The most batches that wait to be applied.")
          .Sets(LIBRARY_FIELD(NodeOptions::batches_max)),
      Row("snapshot_every", &S::snapshot_every,
          {0, 1, 3, 8, {raft::kSnapshotAutomatically, 1, "bytes"}},
          "The entries between two snapshots. `bytes` is "
          "`kSnapshotAutomatically`.")
          .With(kChunks, {1, 3})
          .ScalesWith(Scale::kSnapshotCost)
          .Sets(LIBRARY_FIELD(NodeOptions::snapshot_every)),
      Row("log_kept", &S::log_kept, {0, 1, 4, 1000},
          "The entries that stay before a snapshot.")
          .With(kChunks, {0, 1})
          .Sets(LIBRARY_FIELD(NodeOptions::log_kept)),
      Row("log_kept_max", &S::log_kept_max, {100'000, 0, 6},
          "The most entries that stay for a lagging peer.")
          .With(kChunks, {{0, 2}, 6})
          .Sets(LIBRARY_FIELD(NodeOptions::log_kept_max)),
      Row("snapshots_kept", &S::snapshots_kept, {2, 1},
          "How many snapshot files stay.")
          .Sets(LIBRARY_FIELD(DiskOptions::snapshots_kept)),
      Row("segment_bytes", &S::segment_bytes, {4096, 700, 1500},
          "The size of a log segment.")
          .ScalesWith(Scale::kCommands)
          .Sets(LIBRARY_FIELD(DiskOptions::log.segment_bytes)),
      // A default reserve or preallocated segment would take over 64 MB for
      // each node.
      Row("preallocate", &S::preallocate, {0, 1},
          "1: a new segment has its whole length.")
          .Sets("DiskOptions::log.preallocate",
                [](LibraryOptions& options, uint64_t on) {
                  options.log.preallocate =
                      on != 0 && options.log.segment_bytes <
                                     raft::wal::LogOptions().segment_bytes;
                }),
      Row("cache_bytes", &S::cache_bytes, {1'000'000, 200},
          "The bytes of the newest entries that stay in memory.")
          .ScalesWith(Scale::kCommands)
          .Sets(LIBRARY_FIELD(DiskOptions::cache_bytes)),
      Row("page_bytes", &S::page_bytes, {{0, 7, "cache"}, 1},
          "The bytes of older entries that are read at once. `cache`: the "
          "default, up to `cache_bytes`.")
          .Default(0)
          .Sets("DiskOptions::page_bytes",
                [](LibraryOptions& options, uint64_t bytes) {
                  options.page_bytes =
                      bytes != 0
                          ? bytes
                          : std::min(options.page_bytes, options.cache_bytes);
                }),
      Row("reserve_bytes", &S::reserve_bytes, {0, 1024},
          "The space that is reserved for log writes on a full disk.")
          .With(kRefusalsForSpace, {1024})
          .Sets("DiskOptions::reserve_bytes",
                [](LibraryOptions& options, uint64_t bytes) {
                  options.reserve_bytes = bytes;
                }),
      Row("snapshot_chunk_bytes", &S::snapshot_chunk_bytes,
          {kWholeSnapshots, 40},
          "Larger snapshots are sent in chunks of this size.")
          .With(kChunks, {40})
          .Default(kWholeSnapshots)
          .ScalesWith(Scale::kSnapshots)
          .Sets("DiskOptions::snapshot_chunk_bytes",
                [](LibraryOptions& options, uint64_t bytes) {
                  options.snapshot_chunk_bytes = bytes;
                }),
      Row("unequal_timeouts", &S::unequal_timeouts, {0, 1},
          "1: each start of a member draws its own `election_tick`, from 1 to "
          "3 times the setting.")
          .Default(0),
      Row("yields_when_sick", &S::yields_when_sick, {0, 1},
          "1: a sick leader transfers its leadership.")
          .Sets(LIBRARY_FIELD(NodeOptions::yields_when_sick)),
      Row("result_bytes_max", &S::result_bytes_max, {kAnyResults, 2},
          "The most bytes of results that wait for the loop.")
          .ScalesWith(Scale::kResults)
          .Sets(LIBRARY_FIELD(NodeOptions::result_bytes_max)),
      Row("admit", &S::admit, {0, 1},
          "1: commands are refused while disk space is low.")
          .With(kRefusalsForSpace, {1})
          .Default(1)
          .Sets("NodeOptions::admit",
                [](LibraryOptions& options, uint64_t on) {
                  if (on == 0) options.admit = nullptr;
                }),
      Row("old_changes", &S::old_changes, {{0, 7}, 1},
          "1, in 1 run of 8: the nodes run [as beside "
          "etcd](compatibility.md#members-of-etcd), and match calls by their "
          "bytes. That turns `identity` and `digests` off.")
          .Sets(LIBRARY_FIELD(NodeOptions::old_changes)),
      Row("equal_bytes", &S::equal_bytes, {0, 1},
          "1: equal commands and equal membership changes reach the node as "
          "equal bytes."),
      Row("clock_start", &S::clock_start,
          {{0, 2}, uint64_t{1} << 31U, uint64_t{1} << 32U},
          "Unless it is 0, each start of a node is a few ticks before that "
          "many milliseconds: 2^31 or 2^32."),
      // The short commands of the built-in workloads have 14 to 16 bytes.
      Row("command_bytes_max", &S::command_bytes_max,
          {{standard.command_bytes_max, 17, "default"}, 300, 16, 15},
          "The longest command.")
          .ScalesWith(Scale::kCommands)
          .Sets(LIBRARY_FIELD(NodeOptions::command_bytes_max)),
      Row("message_bytes_max", &S::message_bytes_max,
          {{standard.message_bytes_max, 3, "default"}, 100},
          "The most bytes of messages that wait for the loop.")
          .ScalesWith(Scale::kCommands)
          .Sets(LIBRARY_FIELD(NodeOptions::message_bytes_max)),
      Row("snapshot_bytes_max", &S::snapshot_bytes_max,
          {{standard.snapshot_bytes_max, 5, "default"}, 40},
          "The largest snapshot that is not streamed.")
          .ScalesWith(Scale::kSnapshots)
          .Sets(LIBRARY_FIELD(NodeOptions::snapshot_bytes_max)),
      Row("log_kept_bytes", &S::log_kept_bytes,
          {{standard.log_kept_bytes, 2, "default"}, 200},
          "`log_kept` in bytes.")
          .ScalesWith(Scale::kCommands)
          .Sets(LIBRARY_FIELD(NodeOptions::log_kept_bytes)),
      Row("log_kept_bytes_max", &S::log_kept_bytes_max,
          {{standard.log_kept_bytes_max, 2, "default"}, 600},
          "`log_kept_max` in bytes.")
          .ScalesWith(Scale::kCommands)
          .Sets(LIBRARY_FIELD(NodeOptions::log_kept_bytes_max)),
      Row("snapshot_log_bytes_min", &S::snapshot_log_bytes_min, {400},
          "The bytes of log that an automatic snapshot waits for.")
          .ScalesWith(Scale::kCommands)
          .Sets(LIBRARY_FIELD(NodeOptions::snapshot_log_bytes_min)),
      Row("open_segments_max", &S::open_segments_max, {2},
          "The most segments that stay open.")
          .Sets(LIBRARY_FIELD(DiskOptions::log.open_segments_max)),
      Row("detects_lost_tail", &S::detects_lost_tail, {0, {1, 7}},
          "1: the file `synced` reveals lost records.")
          .Sets(LIBRARY_FIELD(DiskOptions::log.detects_lost_tail)),
      Row("term_bound_step", &S::term_bound_step,
          {{UINT64_MAX, 2, "unlimited"}, {0, 5}, {1, 5}, {2, 5}},
          "How far the stored term bound is raised.")
          .Sets(LIBRARY_FIELD(NodeOptions::term_bound_step)),
      Row("digests", &S::digests, {{0, 3}, 1, 2},
          "1: members compare state digests. 2: they use two schemes, as in a "
          "rolling upgrade."),
      Row("damage", &S::damage, {{0, 2}, 1},
          "1, in 1 run of 3: up to half of the crashes and kills also damage "
          "files."),
      Row("preemption", &S::preemption, {0, 1},
          "1, in half of the runs: the search "
          "[interrupts](node-simulation.md#preemption) a thread's round by "
          "another thread."),
      Row("other_calls", &S::other_calls, {0, {1, 3}},
          "1, in 3 runs of 4: half of the reads become local reads, captures, "
          "status queries and blocking calls."),
      Row("manual_ticks", &S::manual_ticks, {{0, 5}, 1},
          "1, in 1 run of 6: the node has no timer, and the application calls "
          "`Node::Tick`.")
          .Sets("NodeOptions::tick",
                [](LibraryOptions& options, uint64_t on) {
                  options.tick = on != 0 ? milliseconds(0) : kTickLength;
                }),
      Row("waived_checks", &S::waived_checks,
          {{3, 2, "both"},
           {0, 4, "none"},
           {1, 1, "quorum"},
           {2, 1, "promotion"}},
          "The [checks](library.md#membership-changes) that each "
          "`Node::Change` waives.")
          .Default(0),
      Row("absent_member", &S::absent_member, {{0, 15}, 1},
          "1, in 1 run of 16: the last of 3 or more initial voters does not "
          "start before the liveness phase."),
      Row("volatile_logs", &S::volatile_logs, {{0, 15}, 1},
          "1, in 1 run of 16: the nodes run on a `MemoryLog`. A crash then "
          "only starts a copy of the node on an empty log, which must be "
          "refused."),
      Row("disks_stay_full", &S::disks_stay_full, {{0, 2}, 1},
          "1, in 1 run of 3: a restart does not free a full disk, and the "
          "liveness phase ends by filling the disks of a quorum."),
      Row("short_write_bytes", &S::short_write_bytes, {7, 1, 30, 100, 600},
          "A write that fails stores this many of its bytes."),
      Row("start_operations_spared", &S::start_operations_spared,
          {{0, 3}, {16, 2}, 32, 48},
          "The fault of a `restart` waits for this many more file operations."),
      Row("snapshot_report_timeouts", &S::snapshot_report_timeouts, {{1, 3}, 6},
          "The transport reports a lost snapshot after this many election "
          "timeouts."),
  };
}

// A default that a row does not list gets 1 run of 16. A scaled limit takes the
// numbers from its smallest one on.
std::vector<SettingsRow> Completed(std::vector<SettingsRow> rows) {
  for (SettingsRow& row : rows) {
    const uint64_t standard = row.standard.value_or(row.values.front().number);
    if (std::ranges::count(row.values, standard, &OptionValue::number) == 0) {
      uint64_t total = 0;
      for (OptionValue& value : row.values) {
        total += value.weight;
        value.weight *= kDefaults.one_in - 1;
      }
      row.values.emplace_back(standard, total, "default");
    }
    if (row.scale == Scale::kNone) continue;
    row.least = row.most = kScaledValueMax;
    for (const OptionValue& value : row.values) {
      if (value.number != 0) row.least = std::min(row.least, value.number);
    }
  }
  return rows;
}

}  // namespace

const std::vector<SettingsRow>& SettingsRows() {
  static const std::vector<SettingsRow> rows = Completed(MakeRows());
  return rows;
}

}  // namespace harness::node_sim
