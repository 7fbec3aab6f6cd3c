#include "harness/backends/node/checks/snapshot_limits.h"

#include <algorithm>
#include <utility>

#include "harness/backends/node/events.h"
#include "invariants/milestones.h"
#include "raft/cluster/node/log_sizes.h"
#include "raft/cluster/node/node_options.h"
#include "raft/transport/node_messages.h"

namespace harness::node_sim {

using invariants::Milestone;

void SnapshotLimits::CheckRound(raft::Index applied, raft::Index loaded) {
  const raft::Glance glance = process_.node().GetGlance();
  const raft::Index before = std::exchange(snapshot_, glance.snapshot);
  const raft::Index first_before = std::exchange(first_, glance.first);
  // A node can win an election, compact and step down within one round.
  const bool led = std::exchange(sent_as_leader_, false) || leads_;
  leads_ = glance.soft_state.role == raft::Role::kLeader;
  lacked_space_ |= disk_.is_limited();
  if (snapshot_ == before) return;
  if (snapshot_ < before) {
    run_.events.Violate(
        kAnswersAreTrue, "node.older_snapshot",
        "node {} reports index {} as its newest snapshot, after "
        "it has reported index {}",
        node_, snapshot_, before);
  }
  has_compacted_ = snapshot_ > loaded;
  if (!has_compacted_) return;
  const raft::Index end = snapshot_ + 1;
  const Compaction compaction = {
      .first = first_,
      .kept = end - std::min(first_, end),
      .available = end - std::min(std::max(first_before, loaded + 1), end),
      .unapplied = snapshot_ - std::min(snapshot_, applied),
      .for_peers = led || leads_ || machine_.opened_at().has_value() ||
                   run_.workload.open_log != nullptr};
  if (!leads_ && machine_.opened_at() &&
      compaction.kept > std::max(settings_.log_kept, compaction.unapplied)) {
    run_.events.Reach(Milestone::kLogKeptForAbsent);
  }
  CheckKeptEntries(compaction);
  if (run_.workload.open_log != nullptr) return;
  CheckKeptBytes(compaction, loaded);
  if (!machine_.opened_at()) CheckSize(std::max(before, loaded));
}

// A snapshot may be larger if it travels in chunks, which needs ids.
bool SnapshotLimits::IsSizeLimited() const {
  return settings_.identity == std::to_underlying(raft::IdentityMode::kOff) ||
         !machine_.RestoresInPieces();
}

void SnapshotLimits::CheckSize(raft::Index previous) {
  const size_t end = run_.oracle.PositionAt(snapshot_);
  const CheckedMachine::Written& written = machine_.last_written();
  if (IsSizeLimited() && written.position == end &&
      written.bytes > settings_.snapshot_bytes_max) {
    run_.events.Violate(kResourcesAreBounded, "snapshot_bytes",
                        "node {} saves a snapshot of {} bytes, but "
                        "snapshot_bytes_max is {}",
                        node_, written.bytes, settings_.snapshot_bytes_max);
  }
  if (settings_.snapshot_every != raft::kSnapshotAutomatically) return;
  uint64_t bytes = 0;
  for (size_t at = run_.oracle.PositionAt(previous); at < end; ++at) {
    bytes += raft::LogSizes::kOverheadBytes +
             run_.oracle.log()[at].entry.data.size();
  }
  if (bytes >= settings_.snapshot_log_bytes_min)
    run_.events.Reach(Milestone::kSnapshotDueBySize);
}

void SnapshotLimits::CheckKeptEntries(const Compaction& compaction) {
  const uint64_t least = std::min(settings_.log_kept, settings_.log_kept_max);
  const uint64_t most = compaction.for_peers ? settings_.log_kept_max : least;
  if (compaction.kept > std::max(most, compaction.unapplied)) {
    return run_.events.Violate(
        kResourcesAreBounded, "log_kept",
        "node {} keeps {} entries before its snapshot at index {}, but {} is "
        "{}",
        node_, compaction.kept, snapshot_,
        most == settings_.log_kept_max ? "log_kept_max" : "log_kept", most);
  }
  if (run_.workload.open_log != nullptr || lacked_space_) return;
  if (compaction.kept == most && most < compaction.available)
    run_.events.Reach(Milestone::kKeptEntriesAtLimit);
  if (compaction.kept >= std::min(least, compaction.available)) return;
  const raft::NodeOptions standard;
  if (settings_.log_kept_bytes < standard.log_kept_bytes ||
      settings_.log_kept_bytes_max < standard.log_kept_bytes_max) {
    return run_.events.Reach(Milestone::kKeptBytesAtLimit);
  }
  run_.events.Violate(kRefusalsHaveACause, "log_dropped",
                      "node {} keeps {} of the {} entries before its snapshot "
                      "at index {}, but is to keep {}",
                      node_, compaction.kept, compaction.available, snapshot_,
                      least);
}

// The node rounds sizes to 4 KiB and a whole entry, and does not count the
// entries that it has not applied itself.
void SnapshotLimits::CheckKeptBytes(const Compaction& compaction,
                                    raft::Index loaded) {
  constexpr uint64_t kRoundingBytes = 4096;
  if (compaction.kept <= compaction.unapplied) return;
  uint64_t most =
      std::max(settings_.log_kept_bytes_max, 2 * run_.snapshot_bytes[node_]);
  if (!compaction.for_peers) most = std::min(most, settings_.log_kept_bytes);
  uint64_t bytes = 0;
  uint64_t largest = 0;
  for (raft::Index index = std::max(compaction.first, loaded + 1);
       index <= snapshot_; ++index) {
    const raft::Term term = process_.log().TermAt(index).value_or(0);
    const auto entry = run_.entries.find({index, term});
    if (entry == run_.entries.end()) continue;
    const uint64_t size =
        raft::LogSizes::kOverheadBytes + entry->second.data.size();
    bytes += size;
    largest = std::max(largest, size);
  }
  if (bytes <= most + kRoundingBytes + largest) return;
  run_.events.Violate(kResourcesAreBounded, "log_kept_bytes",
                      "node {} keeps {} bytes of entries before its snapshot "
                      "at index {}, but the limit is {}",
                      node_, bytes, snapshot_, most);
}

void SnapshotLimits::CheckSent(const raft::Message& message) {
  const bool is_snapshot = message.type == raft::MessageType::kSnap;
  sent_as_leader_ |= is_snapshot || message.type == raft::MessageType::kApp;
  if (!is_snapshot) return;
  const auto chunk = raft::ChunkIn(message);
  if (!chunk && message.snapshot == nullptr) return;  // A malformed chunk.
  const uint64_t bytes =
      chunk ? chunk->bytes.size() : message.snapshot->data.size();
  const uint64_t most =
      chunk ? settings_.snapshot_chunk_bytes : settings_.snapshot_bytes_max;
  if (bytes <= most || (!chunk && !IsSizeLimited())) return;
  run_.events.Violate(kResourcesAreBounded, "snapshot_message",
                      "node {} sends {} bytes of a snapshot in one message, "
                      "but the limit is {}",
                      node_, bytes, most);
}

}  // namespace harness::node_sim
