#include "raft/example/kv_server/service/long_reads.h"

#include <utility>

namespace kv {

void LongReads::Add(Read read) {
  waiting_.push_back(std::move(read));
  StartWaiting();
}

void LongReads::End(uint64_t bytes) {
  bytes_ -= bytes;
  StartWaiting();
}

void LongReads::Close() {
  closed_ = true;
  StartWaiting();
}

void LongReads::StartWaiting() {
  for (; !waiting_.empty(); waiting_.pop_front()) {
    const Read& read = waiting_.front();
    if (closed_ || clock_.Now() > read.deadline) {
      read.refuse();
      continue;
    }
    if (bytes_ > 0 && bytes_ + read.bytes > bytes_max_) return;
    bytes_ += read.bytes;
    read.start();
  }
}

}  // namespace kv
