#include "harness/backends/node/site_faults.h"

#include "harness/backends/node/node_disk.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/snapshots/snapshot_directory.h"
#include "raft/durable/wal/synced_file.h"
#include "raft/durable/wal/tail_file.h"

namespace harness::node_sim {

FileKind KindOfFile(std::string_view name) {
  if (name.ends_with(".wal")) return FileKind::kSegment;
  if (name.ends_with(".snap")) return FileKind::kSnapshot;
  if (name.starts_with(raft::wal::kSyncedFile)) return FileKind::kSynced;
  if (name.starts_with(raft::wal::kTailFile)) return FileKind::kTail;
  if (name.starts_with(raft::durable::kIdentityFile))
    return FileKind::kIdentity;
  if (name == raft::durable::kReserveFile) return FileKind::kReserve;
  if (name == kLogDirectory) return FileKind::kLogDirectory;
  if (name == kSnapshotDirectory) return FileKind::kSnapshotDirectory;
  if (!name.ends_with(".tmp")) return FileKind::kOther;
  if (name.ends_with(".snap.tmp")) return FileKind::kNewSnapshot;
  return name.contains(".snap") ? FileKind::kReceivedSnapshot
                                : FileKind::kNewSegment;
}

std::optional<FileEffect> SiteFaults::Count(uint64_t site) {
  ++calls_.at(site);
  for (auto aim = aims_.begin(); !paused_ && aim != aims_.end(); ++aim) {
    if (aim->site != site || --aim->nth != 0) continue;
    const FileEffect effect = aim->effect;
    aims_.erase(aim);
    struck_.push_back(site);
    if (on_strike != nullptr) on_strike(site, effect);
    return effect;
  }
  return std::nullopt;
}

void SiteFaults::AddTo(FileSiteCounts& counts) const {
  for (uint64_t site = 0; site < calls_.size(); ++site) {
    if (calls_[site] != 0) counts[site].calls += calls_[site];
  }
  for (const uint64_t site : struck_) ++counts[site].struck;
}

}  // namespace harness::node_sim
