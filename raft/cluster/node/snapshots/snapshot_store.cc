#include "raft/cluster/node/snapshot_store.h"

#include <utility>

#include "raft/base/check.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/snapshots/snapshot_directory.h"
#include "raft/durable/snapshots/snapshot_file.h"

namespace raft {
namespace {

// One fsync of gigabytes would stall the log's own for seconds.
constexpr uint64_t kChunksPerSync = 16;

}  // namespace

SnapshotFile::SnapshotFile(std::shared_ptr<LockedFiles> files,
                           std::unique_ptr<durable::SnapshotReader> reader)
    : files_(std::move(files)), reader_(std::move(reader)) {}

SnapshotFile::~SnapshotFile() {
  const std::lock_guard lock(files_->mutex);
  reader_.reset();
}

Result<std::string_view> SnapshotFile::Next() {
  const std::lock_guard lock(files_->mutex);
  return reader_->Next();
}

Result<void> SnapshotFile::Verify() {
  const std::lock_guard lock(files_->mutex);
  return reader_->Verify();
}

Result<std::string> SnapshotFile::ReadRaw(uint64_t offset, uint64_t bytes) {
  const std::lock_guard lock(files_->mutex);
  return reader_->ReadRaw(offset, bytes);
}

SnapshotStore::SnapshotStore(std::unique_ptr<durable::FileSystem> files,
                             std::string directory, uint64_t chunk_bytes,
                             Worker& worker, RoomCheck check_room)
    : files_(std::make_shared<LockedFiles>()),
      directory_(std::move(directory)),
      chunk_bytes_(chunk_bytes),
      worker_(worker),
      check_room_(std::move(check_room)) {
  files_->files = std::move(files);
}

std::string SnapshotStore::ReceivedPath(EntryId end) const {
  return durable::Join(directory_, durable::ReceivedFileName(end));
}

Result<SnapshotFilePtr> SnapshotStore::OpenPath(const std::string& path) {
  auto reader =
      durable::SnapshotReader::Open(*files_->files, path, chunk_bytes_);
  if (!reader) return std::unexpected(reader.error());
  return std::make_shared<SnapshotFile>(files_, *std::move(reader));
}

Error SnapshotStore::ExplainFailure(EntryId end, const Error& error) {
  const std::string path =
      durable::Join(directory_, durable::SnapshotFileName(end));
  if (files_->files->Kind(path) != durable::PathKind::kNothing) return error;
  return {ErrorCode::kBadBytes, path + " is missing"};
}

Result<SnapshotFilePtr> SnapshotStore::Open(EntryId end) {
  const std::lock_guard lock(files_->mutex);
  Result<SnapshotFilePtr> file =
      OpenPath(durable::Join(directory_, durable::SnapshotFileName(end)));
  if (!file) return std::unexpected(ExplainFailure(end, file.error()));
  return file;
}

Result<SnapshotPtr> SnapshotStore::Load(EntryId end) {
  const std::lock_guard lock(files_->mutex);
  Result<SnapshotPtr> snapshot =
      durable::LoadSnapshot(*files_->files, directory_, end);
  if (!snapshot) return std::unexpected(ExplainFailure(end, snapshot.error()));
  return snapshot;
}

Result<SnapshotFilePtr> SnapshotStore::ReceiveWhole(const Snapshot& snapshot) {
  const EntryId end = {.term = snapshot.term, .index = snapshot.index};
  const std::string_view data = snapshot.data.view();
  durable::DataSum sum;
  sum.Add(data);
  const durable::SnapshotFrame frame = durable::FrameOf(snapshot, sum);
  const uint64_t bytes = frame.before.size() + sum.size + frame.behind.size();
  uint64_t offset = 0;
  for (const std::string_view part :
       {std::string_view(frame.before), data, std::string_view(frame.behind)}) {
    const Result<void> written = Receive(end, bytes, offset, part);
    if (!written) return std::unexpected(written.error());
    offset += part.size();
  }
  return Finish(end);
}

Result<void> SnapshotStore::Receive(EntryId end, uint64_t file_bytes,
                                    uint64_t offset, std::string_view bytes) {
  const std::lock_guard lock(files_->mutex);
  durable::FileSystem& files = *files_->files;
  if (offset == 0) {
    if (Result<void> room = check_room_(end.index, file_bytes); !room)
      return room;
    const auto file = files.Open(ReceivedPath(end), durable::OpenMode::kCreate);
    if (!file) return std::unexpected(file.error());
    received_ = *file;
    received_end_ = end;
  }
  RAFT_CHECK(received_.has_value() && received_end_ == end,
             "the snapshot at index {} is not being received", end.index);
  Result<void> written = files.Write(*received_, offset, bytes);
  unsynced_bytes_ += bytes.size();
  if (!written || unsynced_bytes_ < kChunksPerSync * chunk_bytes_) {
    return written;
  }
  unsynced_bytes_ = 0;
  return files.SyncData(*received_);
}

SnapshotStore::~SnapshotStore() {
  const std::lock_guard lock(files_->mutex);
  CloseReceived();
}

void SnapshotStore::CloseReceived() {
  if (received_) files_->files->Close(*received_);
  received_.reset();
  unsynced_bytes_ = 0;
}

Result<SnapshotFilePtr> SnapshotStore::Finish(EntryId end) {
  std::unique_lock lock(files_->mutex);
  RAFT_CHECK(received_.has_value() && received_end_ == end,
             "the snapshot at index {} is not being received", end.index);
  const Result<void> synced = files_->files->SyncData(*received_);
  CloseReceived();
  if (!synced) return std::unexpected(synced.error());
  Result<SnapshotFilePtr> file = OpenPath(ReceivedPath(end));
  lock.unlock();
  if (!file) return file;
  const Result<void> verified = (*file)->Verify();
  if (!verified) return std::unexpected(verified.error());
  const Snapshot& head = (*file)->head();
  if (head.index == end.index && head.term == end.term) return file;
  return Fail(ErrorCode::kBadBytes, "received another snapshot than announced");
}

void SnapshotStore::Discard(EntryId end) {
  const std::lock_guard lock(files_->mutex);
  if (received_end_ == end) CloseReceived();
  files_->files->Discard(ReceivedPath(end));
}

void SnapshotStore::Accept(SnapshotFilePtr file) {
  const Index index = file->head().index;
  accepted_[index] = std::move(file);
}

std::optional<uint64_t> SnapshotStore::AcceptedBytes(
    const Snapshot& head) const {
  const auto found = accepted_.find(head.index);
  if (found == accepted_.end()) return std::nullopt;
  return found->second->size();
}

SnapshotFilePtr SnapshotStore::TakeAccepted(Index index) {
  while (!accepted_.empty() && accepted_.begin()->first <= index) {
    SnapshotFilePtr file = std::move(accepted_.begin()->second);
    accepted_.erase(accepted_.begin());
    if (file->head().index == index) return file;
    // A newer snapshot replaced it before the log saw it.
    worker_.Post([this, file = std::move(file)] {
      Discard({.term = file->head().term, .index = file->head().index});
    });
  }
  return nullptr;
}

void SnapshotStore::Release(SnapshotFilePtr file) {
  if (file != nullptr) worker_.Post([file = std::move(file)] {});
}

}  // namespace raft
