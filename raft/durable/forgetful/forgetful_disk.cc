#include "raft/durable/forgetful/forgetful_disk.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <thread>
#include <utility>
#include <vector>

#include "raft/base/check.h"
#include "raft/durable/file_system/paths.h"

namespace raft::durable {
namespace {

constexpr uint64_t kLeaksOneIn = 4;  // Calls after which something may.
constexpr uint64_t kPausesMax = 8;   // In one sync.

}  // namespace

Result<FileHandle> ForgetfulDisk::Open(ForgetfulNode& node) {
  if (node.file == nullptr) {
    const Result<FileHandle> handle =
        machine_.Open(names_.PathOf(node), OpenMode::kWrite);
    if (!handle) return handle;
    const Result<uint64_t> size = machine_.Size(*handle);
    if (!size) return std::unexpected(size.error());
    node.handle = *handle;
    node.file = std::make_unique<ForgetfulFile>(machine_, *handle, *size);
  }
  ++node.users;
  opened_[next_] = {.node = &node};
  return next_++;
}

ForgetfulDisk::Opened& ForgetfulDisk::At(FileHandle file) {
  const auto found = opened_.find(file);
  RAFT_CHECK(found != opened_.end(), "file {} is not open", file);
  return found->second;
}

void ForgetfulDisk::Close(FileHandle file) {
  const Opened opened = At(file);
  opened_.erase(file);
  ForgetfulNode& node = *opened.node;
  if (opened.locks) node.locked = false;
  // Who opens it next must see what the machine has not heard yet; a lock of
  // the machine's that stays meanwhile hinders other processes only.
  if (--node.users > 0 || !node.file->settled()) return;
  node.file.reset();
  machine_.Close(std::exchange(node.handle, -1));
}

Result<void> ForgetfulDisk::Lock(FileHandle file) {
  Opened& opened = At(file);
  if (opened.locks) return {};
  if (opened.node->locked) {
    return Fail(ErrorCode::kIo,
                fmt::format("{} is locked", names_.PathOf(*opened.node)));
  }
  const Result<void> locked = machine_.Lock(opened.node->handle);
  if (locked) opened.locks = opened.node->locked = true;
  return locked;
}

bool ForgetfulDisk::HasFault(std::string_view fault) {
  if (options_.faults.empty()) return false;
  const Result<PathKind> kind = machine_.Kind(options_.faults);
  if (!kind || *kind != PathKind::kFile) return false;
  const Result<std::string> now = ReadFile(machine_, options_.faults);
  return now && now->starts_with(fault);
}

Result<void> ForgetfulDisk::Try(std::string_view fault, std::string_view verb,
                                std::string_view what) {
  if (!HasFault(fault)) return {};
  const bool is_full = fault == "space";
  return Fail(
      ErrorCode::kIo,
      fmt::format("cannot {} {}: {}", verb, what,
                  is_full ? "No space left on device" : "Input/output error"),
      is_full ? ErrorCause::kNoSpace : ErrorCause::kOther);
}

Result<void> ForgetfulDisk::MayLeak(ForgetfulFile& file) {
  if (Below(kLeaksOneIn) != 0) return {};
  const std::vector<uint64_t> dirty = file.Dirty();
  return dirty.empty() ? Result<void>{}
                       : file.LetThrough(dirty[Below(dirty.size())]);
}

Result<void> ForgetfulDisk::MayLeak(ForgetfulNode& directory) {
  if (Below(kLeaksOneIn) != 0 || directory.changes.empty()) return {};
  const size_t change = Below(directory.changes.size());
  if (!ForgetfulNames::MayGoFirst(directory, change)) return {};
  return names_.LetThrough(directory, change);
}

void ForgetfulDisk::Pause(std::unique_lock<std::mutex>& lock, uint64_t parts) {
  const uint64_t pause = Below(options_.sync_us_max / parts + 1);
  lock.unlock();
  std::this_thread::sleep_for(std::chrono::microseconds(pause));
  lock.lock();
}

void ForgetfulDisk::PauseWhileHung(std::unique_lock<std::mutex>& lock) {
  while (HasFault("hang")) {
    lock.unlock();
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
    lock.lock();
  }
}

Result<void> ForgetfulDisk::Sync(ForgetfulFile& file, std::string_view path,
                                 std::unique_lock<std::mutex>& lock) {
  PauseWhileHung(lock);
  std::vector<uint64_t> sectors = file.Dirty();
  // Fisher-Yates. The result of std::shuffle depends on the standard library.
  for (size_t left = sectors.size(); left > 1; --left) {
    std::swap(sectors[left - 1], sectors[Below(left)]);
  }
  const size_t stride = sectors.size() / kPausesMax + 1;
  const uint64_t parts = std::min<uint64_t>(sectors.size(), kPausesMax) + 1;
  Pause(lock, parts);
  const Result<void> tried = Try("sync", "sync", path);
  Result<void> done;
  if (tried) done = file.LetLengthThrough();
  for (size_t i = 0; i < sectors.size() && done; ++i) {
    if (i % stride == 0) Pause(lock, parts);
    // Of a sync that fails, some may have reached the disk.
    if (tried || Below(2) == 0) done = file.LetThrough(sectors[i]);
  }
  if (!tried || !done) {
    file.GiveUp();
    return tried ? done : tried;
  }
  file.Settle(sectors);
  return {};
}

Result<void> ForgetfulDisk::Sync(ForgetfulNode& directory,
                                 std::string_view path,
                                 std::unique_lock<std::mutex>& lock) {
  PauseWhileHung(lock);
  const uint64_t parts = directory.changes.size() + 1;
  Pause(lock, parts);
  const Result<void> tried = Try("sync", "sync the directory", path);
  if (!tried) return tried;
  while (!directory.changes.empty()) {
    const Result<void> done = names_.LetThrough(directory, 0);
    if (!done) return done;
    Pause(lock, parts);
  }
  return {};
}

}  // namespace raft::durable
