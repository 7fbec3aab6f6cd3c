#include "harness/backends/node/settings_help.h"

#include <algorithm>
#include <array>
#include <utility>

#include "raft/base/check.h"

namespace harness::node_sim {
namespace {

using Help = std::pair<std::string_view, std::string_view>;

constexpr auto kHelp = std::to_array<Help>({
    {"identity",
     "Which ids of the cluster and the directories the members compare "
     "(`NodeOptions`)."},
    {"round_tasks", "The most tasks in one round of a worker."},
    {"cold_start",
     "1: the first start of a node is also scheduled action by action."},
    {"deadline_ticks", "The deadline of each call."},
    {"callback_retries", "How often a callback repeats a refused call."},
    {"burst",
     "How many more times a client sends some of its commands at once."},
    {"batch_delay", "1 turns on `NodeOptions::batch_delay_max`."},
    {"idempotent", "1: clients that retry use `ProposeIdempotent`."},
    {"delivers_at_most_once",
     "1: the transport duplicates no message (`NodeOptions`)."},
    {"calls_max", "The most open calls (`NodeOptions`)."},
    {"messages_max",
     "The most messages that wait for the loop (`NodeOptions`)."},
    {"batches_max",
     "The most batches that wait to be applied (`NodeOptions`)."},
    {"snapshot_every",
     "The entries between two snapshots (`NodeOptions`). `bytes` is "
     "`kSnapshotAutomatically`."},
    {"log_kept", "The entries that stay before a snapshot (`NodeOptions`)."},
    {"log_kept_max",
     "The most entries that stay for a lagging peer (`NodeOptions`)."},
    {"yields_when_sick",
     "1: a sick leader transfers its leadership (`NodeOptions`)."},
    {"result_bytes_max",
     "The most bytes of results that wait for the loop (`NodeOptions`)."},
    {"command_bytes_max", "The longest command (`NodeOptions`)."},
    {"message_bytes_max",
     "The most bytes of messages that wait for the loop (`NodeOptions`)."},
    {"snapshot_bytes_max",
     "The largest snapshot that is not streamed (`NodeOptions`)."},
    {"log_kept_bytes", "`log_kept` in bytes (`NodeOptions`)."},
    {"log_kept_bytes_max", "`log_kept_max` in bytes (`NodeOptions`)."},
    {"snapshot_log_bytes_min",
     "The bytes of log that an automatic snapshot waits for (`NodeOptions`)."},
    {"term_bound_step",
     "How far the stored term bound is raised (`NodeOptions`)."},
    {"snapshots_kept", "How many snapshot files stay (`DiskOptions`)."},
    {"cache_bytes",
     "The bytes of the newest entries that stay in memory (`DiskOptions`)."},
    {"reserve_bytes",
     "The space that is reserved for log writes on a full disk "
     "(`DiskOptions`)."},
    {"snapshot_chunk_bytes",
     "Larger snapshots are sent in chunks of this size (`DiskOptions`)."},
    {"segment_bytes", "The size of a log segment (`LogOptions`)."},
    {"preallocate", "1: a new segment has its whole length (`LogOptions`)."},
    {"open_segments_max", "The most segments that stay open (`LogOptions`)."},
    {"detects_lost_tail",
     "1: the file `synced` reveals lost records (`LogOptions`)."},
    {"unequal_timeouts",
     "1: each start of a member draws its own `election_tick`, from 1 to 3 "
     "times the setting."},
    {"admit",
     "1: `NodeOptions::admit` refuses commands while disk space is low."},
    {"old_changes",
     "1, in 1 run of 8: the nodes run [as beside "
     "etcd](compatibility.md#members-of-etcd), and match calls by their bytes "
     "(`NodeOptions`). That turns `identity` and `digests` off."},
    {"equal_bytes",
     "1: equal commands and equal membership changes reach the node as equal "
     "bytes."},
    {"empty_repeated_probes",
     "1: a repeated probe carries no entries (`Config`)."},
    {"clock_start",
     "Unless it is 0, each start of a node is a few ticks before that many "
     "milliseconds: 2^31 or 2^32."},
    {"digests",
     "1: members compare state digests. 2: they use two schemes, as in a "
     "rolling upgrade."},
    {"damage",
     "1, in 1 run of 3: up to half of the crashes and kills also damage "
     "files."},
    {"preemption",
     "1, in half of the runs: the search "
     "[interrupts](node-simulation.md#preemption) a thread's round by another "
     "thread."},
    {"other_calls",
     "1, in 3 runs of 4: half of the reads become local reads, captures, "
     "status queries and blocking calls."},
    {"manual_ticks",
     "1, in 1 run of 6: the node has no timer, and the application calls "
     "`Node::Tick`."},
    {"waived_checks",
     "The [checks](library.md#membership-changes) that each `Node::Change` "
     "waives."},
    {"absent_member",
     "1, in 1 run of 16: the last of 3 or more initial voters does not start "
     "before the liveness phase."},
    {"volatile_logs",
     "1, in 1 run of 16: the nodes run on a `MemoryLog`. A crash then only "
     "starts a copy of the node on an empty log, which must be refused."},
    {"disks_stay_full",
     "1, in 1 run of 3: a restart does not free a full disk, and the liveness "
     "phase ends by filling the disks of a quorum."},
    {"short_write_bytes", "A write that fails stores this many of its bytes."},
    {"start_operations_spared",
     "The fault of a `restart` waits for this many more file operations."},
    {"snapshot_report_timeouts",
     "The transport reports a lost snapshot after this many election "
     "timeouts."},
});

}  // namespace

std::string_view HelpOf(std::string_view option) {
  const auto* const found = std::ranges::find(kHelp, option, &Help::first);
  RAFT_CHECK(found != kHelp.end(), "the option {} has no description", option);
  return found->second;
}

}  // namespace harness::node_sim
