// ReserveFileSystem: a file system that draws on a DiskReserve when it is full.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "raft/base/error.h"
#include "raft/durable/file_system/file_system.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/reserve/disk_reserve.h"

namespace raft::durable {

// When a call fails for lack of space, frees reserved space and repeats the
// call. A sync is never repeated, because a failed sync may have dropped data.
// While space is short, Preallocate extends the file without allocating, so
// that only real writes use the reserve. One for each thread.
class ReserveFileSystem : public FileSystem {
 public:
  ReserveFileSystem(std::unique_ptr<FileSystem> files,
                    std::shared_ptr<DiskReserve> reserve)
      : files_(std::move(files)), reserve_(std::move(reserve)) {}

  Result<FileHandle> Open(std::string_view path, OpenMode mode) override;
  void Close(FileHandle file) override;
  Result<void> Write(FileHandle file, uint64_t offset,
                     std::string_view bytes) override;
  Result<void> Truncate(FileHandle file, uint64_t size) override;
  Result<void> Preallocate(FileHandle file, uint64_t size) override;
  Result<void> Rename(std::string_view from, std::string_view to) override;
  Result<void> Link(std::string_view from, std::string_view to) override;
  Result<void> MakeDirectory(std::string_view path) override;

  Result<uint64_t> Size(FileHandle file) override { return files_->Size(file); }
  Result<size_t> Read(FileHandle file, uint64_t offset,
                      std::span<char> room) override {
    return files_->Read(file, offset, room);
  }
  Result<void> SyncData(FileHandle file) override {
    return files_->SyncData(file);
  }
  Result<void> Lock(FileHandle file) override { return files_->Lock(file); }
  Result<PathKind> Kind(std::string_view path) override {
    return files_->Kind(path);
  }
  Result<void> Remove(std::string_view path) override {
    return files_->Remove(path);
  }
  Result<std::vector<std::string>> List(std::string_view directory) override {
    return files_->List(directory);
  }
  Result<void> SyncDirectory(std::string_view path) override {
    return files_->SyncDirectory(path);
  }
  void Discard(std::string_view path) override { files_->Discard(path); }
  std::optional<DiskSpace> SpaceAt(std::string_view path) override {
    return files_->SpaceAt(path);
  }

 private:
  template <typename Call>
  auto Retry(std::string_view path, uint64_t bytes, const Call& call);

  const std::unique_ptr<FileSystem> files_;
  const std::shared_ptr<DiskReserve> reserve_;
  std::map<FileHandle, std::string> paths_;  // As they were when opened.
};

}  // namespace raft::durable
