#include "raft/cluster/node/memory_log.h"

#include <algorithm>
#include <memory>
#include <string>
#include <string_view>

#include "raft/base/check.h"
#include "raft/driver.h"

namespace raft {

MemoryLog::MemoryLog(MemoryStorage storage) : storage_(std::move(storage)) {
  storage_.SetHardState(RepairedHardState(storage_.hard_state(), storage_));
}

Result<void> MemoryLog::Write(const SnapshotPtr& snapshot,
                              std::span<const Entry> entries,
                              const HardState* hard_state, bool waits) {
  RAFT_CHECK(loop_ != nullptr, "write of {} entries before the log started",
             entries.size());
  // One that is no newer than the one there brings nothing.
  if (snapshot != nullptr) (void)storage_.ApplySnapshot(snapshot);
  storage_.Append(entries);
  if (hard_state != nullptr) storage_.SetHardState(*hard_state);
  if (waits) loop_->Post([this] { written_(1); });
  return {};
}

Result<SnapshotPtr> MemoryLog::Save(Snapshot head,
                                    const StateMachine::Pieces& data) {
  std::string bytes;
  const Result<void> done =
      data([&](std::string_view piece) { bytes += piece; });
  if (!done) return std::unexpected(done.error());
  head.data = Payload(bytes);
  return std::make_shared<const Snapshot>(std::move(head));
}

void MemoryLog::Compact(const SnapshotPtr& snapshot, uint64_t keep) {
  const Index end = snapshot->index;
  if (!storage_.CreateSnapshot(end, snapshot->conf_state, snapshot->data)) {
    return;
  }
  const Index forgotten = end - std::min<Index>(end, keep);
  if (forgotten >= storage_.FirstIndex()) (void)storage_.Compact(forgotten);
}

}  // namespace raft
