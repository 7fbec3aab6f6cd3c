// DiskAppender: all that an append thread does, and what it says of it.
#pragma once

#include <cstddef>
#include <utility>
#include <vector>

#include "raft/base/error.h"
#include "raft/durable/disk_storage/disk_write.h"
#include "raft/durable/disk_storage/disk_writer.h"
#include "raft/durable/file_system/file_system.h"

namespace raft::durable {

// A DiskWriter and what it has yet to write: the writes of a DiskView, in their
// order. Each answer is for the view to hear, and says how many more of the
// writes that wait are durable.
//
//   appender.Add(write);                   // All that have come.
//   const DiskAnswer answer = appender.Finish();
//
// A value bound to a file system, as DiskWriter is. Both who run nodes use it: a
// program with threads (raft/cluster/node/disk_log.h), and the simulator, which
// does step by step what these do at any time.
class DiskAppender {
 public:
  explicit DiskAppender(DiskWriter writer) : writer_(std::move(writer)) {}
  // A copy of `other` for `files`, a copy of the file system of `other`.
  DiskAppender(const DiskAppender& other, FileSystem& files)
      : writer_(other.writer_, files),
        writes_(other.writes_),
        waiting_(other.waiting_) {}

  void Add(DiskWrite write) {
    waiting_ += write.waits ? 1 : 0;
    writes_.push_back(std::move(write));
  }
  // True if there is nothing to write.
  bool empty() const { return writes_.empty(); }
  // True if somebody waits for Finish, whether or not it has been written.
  bool waits() const { return waiting_ > 0; }
  // Writes all, and leaves it to Finish to make it durable.
  Result<void> Write();
  // Writes all, and makes it durable, with one sync for all that waits.
  DiskAnswer Finish();
  // The same, and records a snapshot (DiskWriter::Record).
  DiskAnswer Record(const DiskRecord& record);
  // Finish, and then DiskWriter::DropOlderSnapshots.
  DiskAnswer DropOlderSnapshots();
  Result<void> SyncPosition() { return writer_.SyncPosition(); }
  // Finish, and stops in order.
  Result<void> Close();
  // Closes the files and writes nothing more.
  void Abandon() { writer_.Abandon(); }

  const DiskWriter& writer() const { return writer_; }

 private:
  DiskAnswer Answer(const Result<void>& done);

  DiskWriter writer_;
  std::vector<DiskWrite> writes_;  // Not written yet, the oldest first.
  size_t waiting_ = 0;  // Writes that wait and were not said to be durable.
};

}  // namespace raft::durable
