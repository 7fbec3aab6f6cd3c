#include "raft/durable/disk_storage/disk_appender.h"

#include "raft/base/check.h"

namespace raft::durable {

Result<void> DiskAppender::Write() {
  for (const DiskWrite& write : std::exchange(writes_, {})) {
    const Result<void> written = writer_.Write(write);
    if (!written) return written;
  }
  return {};
}

DiskAnswer DiskAppender::Finish() {
  const Result<void> done = writer_.WriteAll(writes_);
  writes_.clear();
  return Answer(done);
}

DiskAnswer DiskAppender::Record(const DiskRecord& record) {
  DiskAnswer answer = Finish();
  if (!answer.durable) return answer;
  const Result<void> recorded = writer_.Record(record);
  if (!recorded) answer.durable = std::unexpected(recorded.error());
  return answer;
}

DiskAnswer DiskAppender::DropOlderSnapshots() {
  DiskAnswer answer = Finish();
  if (!answer.durable) return answer;
  const Result<void> dropped = writer_.DropOlderSnapshots();
  if (!dropped) answer.durable = std::unexpected(dropped.error());
  return answer;
}

Result<void> DiskAppender::Close() {
  (void)Finish();  // Its failure is remembered.
  return writer_.Close();
}

DiskAnswer DiskAppender::Answer(const Result<void>& done) {
  RAFT_CHECK(!done || !writer_.waits(),
             "{} writes reported durable before an fsync", waiting_);
  DiskAnswer answer = writer_.TakeAnswer();
  if (done) {
    answer.durable = std::exchange(waiting_, 0);
  } else {
    answer.durable = std::unexpected(done.error());
  }
  return answer;
}

}  // namespace raft::durable
