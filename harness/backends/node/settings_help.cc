#include "harness/backends/node/settings_help.h"

#include <algorithm>
#include <array>
#include <utility>

#include "raft/base/check.h"

namespace harness::node_sim {
namespace {

using Help = std::pair<std::string_view, std::string_view>;

constexpr std::string_view kOfNode = "As in `NodeOptions`.";
constexpr std::string_view kOfDisk = "As in `DiskOptions`.";
constexpr std::string_view kOfLog = "As in `LogOptions`.";

constexpr auto kHelp = std::to_array<Help>({
    {"identity", kOfNode},
    {"round_tasks", "The most tasks in one round of a worker."},
    {"cold_start",
     "1: the first start of a node is also scheduled action by action."},
    {"deadline_ticks", "The deadline of each call."},
    {"callback_retries", "How often a callback repeats a refused call."},
    {"burst",
     "How many more times a client sends some of its commands at once."},
    {"batch_delay", "1 turns on `NodeOptions::batch_delay_max`."},
    {"idempotent", "1: clients that retry use `ProposeIdempotent`."},
    {"delivers_at_most_once", kOfNode},
    {"calls_max", kOfNode},
    {"messages_max", kOfNode},
    {"batches_max", kOfNode},
    {"snapshot_every",
     "As in `NodeOptions`. `bytes` is `kSnapshotAutomatically`."},
    {"log_kept", kOfNode},
    {"log_kept_max", kOfNode},
    {"yields_when_sick", kOfNode},
    {"result_bytes_max", kOfNode},
    {"command_bytes_max", kOfNode},
    {"message_bytes_max", kOfNode},
    {"snapshot_bytes_max", kOfNode},
    {"log_kept_bytes", kOfNode},
    {"log_kept_bytes_max", kOfNode},
    {"snapshot_log_bytes_min", kOfNode},
    {"term_bound_step", kOfNode},
    {"snapshots_kept", kOfDisk},
    {"cache_bytes", kOfDisk},
    {"reserve_bytes", kOfDisk},
    {"snapshot_chunk_bytes", kOfDisk},
    {"segment_bytes", kOfLog},
    {"preallocate", kOfLog},
    {"open_segments_max", kOfLog},
    {"detects_lost_tail", kOfLog},
    {"unequal_timeouts",
     "1: each start of a member draws its own `election_tick`, from 1 to 3 "
     "times the setting. Starts in the liveness phase use the setting."},
    {"admit",
     "1: `NodeOptions::admit` refuses commands while disk space is low."},
    {"older_leaders",
     "`none` in 7 runs of 8. `first` or `all`: node 1, or every node, leads "
     "like [release 0.5.0](compatibility.md#older-leaders)."},
    {"equal_bytes",
     "1: equal commands and equal membership changes reach the node as equal "
     "bytes."},
    {"empty_repeated_probes", "As in `Config`."},
    {"clock_start",
     "Unless it is 0, each start of a node is a few ticks before that many "
     "milliseconds: 2^31 or 2^32."},
    {"digests",
     "1: members compare state digests. 2: they use two schemes, as in a "
     "rolling upgrade."},
    {"damage",
     "1, in 1 run of 4: up to half of the crashes and kills also damage "
     "files."},
    {"preemption",
     "1, in half of the runs: the search "
     "[interrupts](node-simulation.md#preemption) a thread's round by another "
     "thread."},
    {"other_calls",
     "1, in 1 run of 4: half of the reads become local reads, captures, status "
     "queries and blocking calls."},
    {"manual_ticks",
     "1, in 1 run of 16: the node has no timer, and the application calls "
     "`Node::Tick`."},
    {"judges_reads",
     "1, in every run: the liveness phase demands a result for each read that "
     "is still open."},
    {"demands_success",
     "1, in every run: [each failure needs a "
     "cause](node-simulation.md#causes), "
     "each injected error needs an effect, and the liveness phase makes every "
     "kind of call."},
});

}  // namespace

std::string_view HelpOf(std::string_view option) {
  const auto* const found = std::ranges::find(kHelp, option, &Help::first);
  RAFT_CHECK(found != kHelp.end(), "the option {} has no description", option);
  return found->second;
}

}  // namespace harness::node_sim
