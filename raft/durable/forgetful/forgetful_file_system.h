// ForgetfulFileSystem: the machine's file system, with a power cut in every
// kill. For tests of whole processes.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "raft/base/error.h"
#include "raft/durable/file_system/file_system.h"

namespace raft::durable {

struct ForgetfulOptions {
  // A directory that is there; all paths begin with it.
  std::string root;
  // A directory beside it, for files that have no synced name. What a killed
  // process has left there was lost with it, and goes.
  std::string nameless;
  // Of what is let through unasked, and in which order.
  uint64_t seed = 0;
  // A sync takes up to so long, in microseconds: who is killed in the middle of
  // one leaves a part of it. Long enough that this is where most are killed.
  uint64_t sync_us_max = 20'000;
  // A file that says how the disk fails, as long as it is there, with one of
  // these words: `sync` (no sync succeeds), `write` (no write does), `space`
  // (no file becomes longer and none is made), `hang` (syncs wait), `low` (the
  // volume reports no free space, but writes succeed, as from a reserve).
  std::string faults;
};

// What one process has on its disk, shared by its file systems.
class ForgetfulDisk;

// Keeps what is not synced in the process, so that it is gone when that is
// killed, and lets some of it through to the machine before, as a disk does:
// sectors of 512 bytes, lengths and names, early and out of order. So after a
// kill there is what a power cut may leave. What is synced is left to the
// machine, whose own power must not fail.
//
// One for each thread, on one disk.
class ForgetfulFileSystem : public FileSystem {
 public:
  static Result<std::shared_ptr<ForgetfulDisk>> MakeDisk(
      const ForgetfulOptions& options);
  explicit ForgetfulFileSystem(std::shared_ptr<ForgetfulDisk> disk)
      : disk_(std::move(disk)) {}

  Result<FileHandle> Open(std::string_view path, OpenMode mode) override;
  void Close(FileHandle file) override;
  Result<uint64_t> Size(FileHandle file) override;
  Result<size_t> Read(FileHandle file, uint64_t offset,
                      std::span<char> room) override;
  Result<void> Write(FileHandle file, uint64_t offset,
                     std::string_view bytes) override;
  Result<void> Truncate(FileHandle file, uint64_t size) override;
  Result<void> Preallocate(FileHandle file, uint64_t size) override;
  Result<void> SyncData(FileHandle file) override;
  Result<void> Lock(FileHandle file) override;

  Result<PathKind> Kind(std::string_view path) override;
  Result<void> Rename(std::string_view from, std::string_view to) override;
  Result<void> Remove(std::string_view path) override;
  Result<std::vector<std::string>> List(std::string_view directory) override;
  Result<void> MakeDirectory(std::string_view path) override;
  Result<void> SyncDirectory(std::string_view path) override;
  std::optional<DiskSpace> SpaceAt(std::string_view path) override;

 private:
  std::shared_ptr<ForgetfulDisk> disk_;
};

}  // namespace raft::durable
