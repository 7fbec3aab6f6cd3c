// Metrics of the store, the log and snapshots. They have etcd's names where
// etcd has the same metric.
#include <fmt/format.h>

#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>

#include "raft/base/version.h"
#include "raft/example/kv_server/service/report.h"

namespace kv {
namespace {

struct Metric {
  std::string_view name;
  std::string_view help;
  uint64_t value = 0;
};

std::string MetricHead(std::string_view name, std::string_view type,
                       std::string_view help) {
  return fmt::format("# HELP {0} {1}\n# TYPE {0} {2}\n", name, help, type);
}

std::string MetricLines(std::string_view type,
                        std::initializer_list<Metric> metrics) {
  std::string text;
  for (const Metric& metric : metrics) {
    text += MetricHead(metric.name, type, metric.help);
    text += fmt::format("{} {}\n", metric.name, metric.value);
  }
  return text;
}

}  // namespace

std::string StorageMetricsText(const Report& report, const Counters& counters) {
  const raft::Glance& node = report.node;
  const raft::SnapshotCounts& snapshots = node.snapshot_counts;
  std::string text = MetricLines(
      "gauge",
      {{"etcd_debugging_mvcc_keys_total", "Number of keys.", report.keys},
       {"etcd_mvcc_db_total_size_in_use_in_bytes",
        "Size of keys and values, as the quota counts it.", report.pair_bytes},
       {"etcd_server_quota_backend_bytes", "The quota in force; 0 if none.",
        report.quota_bytes},
       {"raftproof_log_entries", "Number of entries in the log.",
        node.first == 0 ? 0 : node.last + 1 - node.first},
       {"raftproof_log_bytes", "Approximate size of the entries in the log.",
        node.log_bytes},
       {"raftproof_snapshot_index", "Index of the newest snapshot.",
        node.snapshot},
       {"raftproof_snapshot_bytes", "Size of the newest snapshot's data.",
        node.snapshot_bytes},
       {"raftproof_refilling", "1 until a repaired member has caught up.",
        node.problems.refilling ? 1U : 0U},
       {"raftproof_diverged_peers",
        "Members whose state differs from this one's.",
        node.divergence.peers.size()},
       {"raftproof_disk_space_low", "1 if the disk is nearly full.",
        node.load.low_on_space ? 1U : 0U}});
  text += MetricLines(
      "counter",
      {{"raftproof_snapshots_saved_total",
        "Snapshots that this member has saved.", snapshots.saved},
       {"raftproof_digests_compared_total",
        "Comparisons of the state with another member's.",
        node.divergence.digests_compared},
       {"raftproof_impossible_messages_total",
        "Messages that no correct member sends.",
        node.divergence.impossible_messages},
       {"raftproof_checksum_mismatches_total",
        "Messages that were damaged in transit.", report.checksum_mismatches},
       {"raftproof_snapshots_failed_total",
        "Snapshots that could not be saved.", snapshots.failed},
       {"raftproof_snapshots_sent_total",
        "Attempts to send a snapshot to a peer.", snapshots.sent},
       {"raftproof_snapshots_received_total",
        "Snapshots installed from a leader.", snapshots.received}});
  constexpr std::string_view kSyncs = "etcd_snap_fsync_duration_seconds";
  text += MetricHead(kSyncs, "histogram",
                     "Duration of fsync calls on snapshot files.");
  counters.snapshot_syncs.AppendTo(text, kSyncs, "");
  constexpr std::string_view kVersion = "etcd_server_version";
  text += MetricHead(kVersion, "gauge", "1, with the version as a label.");
  return text + fmt::format("{}{{server_version=\"{}\"}} 1\n", kVersion,
                            raft::kVersion);
}

}  // namespace kv
