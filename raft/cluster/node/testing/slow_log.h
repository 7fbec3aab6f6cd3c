// SlowLog: a log in memory whose disk can stall and fail.
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <memory>
#include <mutex>
#include <utility>

#include "raft/base/error.h"
#include "raft/cluster/node/log_store.h"
#include "raft/cluster/node/memory_log.h"
#include "raft/cluster/node/worker.h"
#include "raft/storage/memory_storage.h"

namespace raft {

// What a test holds of such a disk, also after the log has gone. Thread-safe.
class SlowDisk {
 public:
  // From now on nothing becomes durable, until Release.
  void Hold() {
    const std::lock_guard lock(mutex_);
    held_ = true;
  }
  void Release() {
    const std::lock_guard lock(mutex_);
    held_ = false;
    while (waiting_ > 0) ReleaseOneLocked();
    changed_.notify_all();
  }
  // Lets the oldest write that is held become durable; false if there is none.
  bool ReleaseOne() {
    const std::lock_guard lock(mutex_);
    if (waiting_ == 0) return false;
    ReleaseOneLocked();
    return true;
  }
  void SetFull(bool full) { full_ = full; }
  bool full() const { return full_; }
  // What the log reports as LogRoom::until_full.
  void SetRoom(uint64_t bytes) { room_ = bytes; }
  uint64_t room() const { return room_; }
  // The next write fails.
  void Break() {
    const std::lock_guard lock(mutex_);
    broken_ = true;
  }

  void Start(Worker& loop, LogStore::Written written) {
    const std::lock_guard lock(mutex_);
    loop_ = &loop;
    written_ = std::move(written);
  }
  void Written(size_t writes) {
    const std::lock_guard lock(mutex_);
    if (broken_) {
      Answer(Fail(ErrorCode::kIo, "no space left"));
    } else if (held_) {
      waiting_ += writes;
    } else {
      Answer(writes);
    }
  }
  Result<void> Stop(std::chrono::steady_clock::time_point deadline) {
    std::unique_lock lock(mutex_);
    if (changed_.wait_until(lock, deadline, [this] { return !held_; })) {
      return {};
    }
    return Fail(ErrorCode::kIo, "the disk has not answered in time");
  }
  // After this nobody is told anything.
  void Forget() {
    const std::lock_guard lock(mutex_);
    loop_ = nullptr;
    waiting_ = 0;
  }

 private:
  void ReleaseOneLocked() {
    --waiting_;
    Answer(1);
  }
  void Answer(Result<size_t> writes) {
    if (loop_ == nullptr) return;
    loop_->Post(
        [written = written_, writes = std::move(writes)] { written(writes); });
  }

  std::mutex mutex_;
  std::condition_variable changed_;
  Worker* loop_ = nullptr;  // Null: there is no node.
  LogStore::Written written_;
  size_t waiting_ = 0;  // Writes that are held.
  bool held_ = false;
  bool broken_ = false;
  std::atomic<bool> full_ = false;
  std::atomic<uint64_t> room_ = kUnlimited;
};

class SlowLog : public MemoryLog {
 public:
  SlowLog(MemoryStorage storage, std::shared_ptr<SlowDisk> disk)
      : MemoryLog(std::move(storage)), disk_(std::move(disk)) {}
  ~SlowLog() override { disk_->Forget(); }

  void Start(Worker& loop, Written written) override {
    disk_->Start(loop, std::move(written));
    MemoryLog::Start(loop, [this](const Result<size_t>& writes) {
      disk_->Written(*writes);
    });
  }
  bool low_on_space() const override { return disk_->full(); }
  LogRoom room() const override { return {.until_full = disk_->room()}; }
  Result<void> Stop(std::chrono::steady_clock::time_point deadline) override {
    return disk_->Stop(deadline);
  }

 private:
  const std::shared_ptr<SlowDisk> disk_;
};

}  // namespace raft
