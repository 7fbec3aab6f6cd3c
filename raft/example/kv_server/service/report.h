// Report: what a server knows of itself and of its cluster, as JSON for people
// and the page, and as metrics under etcd's names.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "raft/base/histogram.h"
#include "raft/cluster/http/peer/peer.h"
#include "raft/cluster/node/glance.h"
#include "raft/example/kv_server/store/members.h"
#include "raft/raw_node.h"
#include "raft/types.h"

namespace kv {

// Counted from any thread while the server runs.
struct Counters {
  std::atomic<uint64_t> leader_changes = 0;
  std::atomic<uint64_t> pending = 0;  // Writes and changes under way.
  std::atomic<uint64_t> proposals_failed = 0;
  std::atomic<uint64_t> reads_failed = 0;
  // Of the log's files; with etcd's buckets, up to 8 s.
  raft::Histogram syncs{std::chrono::milliseconds(1), 14};
  raft::Histogram snapshot_syncs{std::chrono::milliseconds(1), 14};
};

struct Report {
  raft::Status status;
  raft::Index snapshot = 0;  // The end of the newest one.
  raft::Index first = 0;     // The first entry that is still in the log.
  std::string complaint;     // What the node cannot do just now; else empty.
  Members members;
  std::vector<raft::http::PeerStatus> peers;
  uint64_t memory_bytes = 0;  // Of this process.
  raft::Glance node = {};
  uint64_t format_version = 0;  // StateSummary::format_version.
  uint64_t keys = 0;
  uint64_t pair_bytes = 0;
  uint64_t quota_bytes = 0;  // 0: none.
  uint64_t checksum_mismatches = 0;
};

std::string StatusJson(const Report& report);
std::string MetricsText(const Report& report, const Counters& counters);
// The part of MetricsText about the store, the log and snapshots.
std::string StorageMetricsText(const Report& report, const Counters& counters);

// Whether `id` is this server, or connected to it; a leader also wants to have
// had an answer lately.
bool Reaches(const Report& report, raft::NodeId id);

}  // namespace kv
