// ForgetfulDisk: what all file systems of one process share.
#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <random>
#include <string_view>

#include "raft/base/error.h"
#include "raft/durable/file_system/file_system.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/durable/forgetful/forgetful_file_system.h"
#include "raft/durable/forgetful/forgetful_names.h"

namespace raft::durable {

// REQUIRES for all but the constructor: the caller holds `mutex`.
class ForgetfulDisk {
 public:
  struct Opened {
    ForgetfulNode* node = nullptr;
    bool locks = false;
  };

  explicit ForgetfulDisk(const ForgetfulOptions& options)
      : options_(options),
        machine_(/*syncs=*/false),
        names_(machine_, options.root, options.nameless),
        random_(options.seed) {}

  std::mutex mutex;

  ForgetfulNames& names() { return names_; }
  // Below `end`, which is above 0.
  uint64_t Below(uint64_t end) { return random_() % end; }

  // Brings a file into use, and out of it.
  Result<FileHandle> Open(ForgetfulNode& node);
  void Close(FileHandle file);
  // REQUIRES: `file` is open.
  Opened& At(FileHandle file);
  ForgetfulFile& FileOf(FileHandle file) { return *At(file).node->file; }
  Result<void> Lock(FileHandle file);

  bool HasFault(std::string_view fault);
  // Fails if the disk has this fault now.
  Result<void> Try(std::string_view fault, std::string_view verb,
                   std::string_view what);
  // One sector of the file may reach the machine unasked.
  Result<void> MayLeak(ForgetfulFile& file);
  // The same with a name.
  Result<void> MayLeak(ForgetfulNode& directory);

  Result<void> Sync(ForgetfulFile& file, std::string_view path,
                    std::unique_lock<std::mutex>& lock);
  Result<void> Sync(ForgetfulNode& directory, std::string_view path,
                    std::unique_lock<std::mutex>& lock);

 private:
  // Lets others work for a part of the time that a sync takes.
  void Pause(std::unique_lock<std::mutex>& lock, uint64_t parts);
  void PauseWhileHung(std::unique_lock<std::mutex>& lock);

  const ForgetfulOptions options_;
  PosixFileSystem machine_;
  ForgetfulNames names_;
  std::mt19937_64 random_;
  std::map<FileHandle, Opened> opened_;
  FileHandle next_ = 0;
};

}  // namespace raft::durable
