#include "raft/durable/disk_storage/disk_storage.h"

#include "raft/base/check.h"
#include "raft/durable/snapshots/snapshot_directory.h"

namespace raft::durable {

DiskStorage::DiskStorage(const DiskStorage& other, FileSystem& files)
    : files_(&files),
      snapshot_directory_(other.snapshot_directory_),
      view_(other.view_, files),
      writer_(other.writer_, files) {}

Result<void> DiskStorage::Write(const SnapshotPtr& snapshot,
                                std::span<const Entry> entries,
                                const HardState* hard_state, bool waits) {
  const DiskWrite write = view_.Prepare(snapshot, entries, hard_state, waits);
  const Result<void> written = writer_.Write(write);
  if (!written) return written;
  view_.Show(write);
  const DiskAnswer answer = writer_.TakeAnswer();
  RAFT_CHECK(answer.end == view_.LastIndex(),
             "the log on disk ends at {}, but its view ends at {}", answer.end,
             view_.LastIndex());
  view_.Hear(answer);
  return {};
}

Result<void> DiskStorage::Compact(Index index, const ConfState& conf_state,
                                  const Payload& data, uint64_t keep) {
  if (writer_.failure()) return std::unexpected(*writer_.failure());
  const Result<SnapshotPtr> snapshot =
      view_.MakeSnapshot(index, conf_state, data);
  if (!snapshot) return std::unexpected(snapshot.error());
  const Result<void> saved =
      SaveSnapshot(*files_, snapshot_directory_, **snapshot);
  if (!saved) return saved;
  return writer_.Record(view_.Compact(*snapshot, keep));
}

void DiskStorage::AddTo(Fingerprint& fingerprint) const {
  writer_.AddTo(fingerprint);
  fingerprint.Add(FirstIndex());
  fingerprint.Add(LastIndex());
}

}  // namespace raft::durable
