#include "raft/durable/reserve/snapshot_estimate.h"

#include <algorithm>

namespace raft::durable {
namespace {

// Small appends share a range, which bounds the memory for a long log.
constexpr uint64_t kRangeBytesMin = 64 << 10;

}  // namespace

void SnapshotEstimate::Logged(Index last, uint64_t bytes) {
  if (log_.empty() || log_.back().bytes >= kRangeBytesMin) log_.emplace_back();
  log_.back().last = last;
  log_.back().bytes += bytes;
  log_bytes_ += bytes;
}

void SnapshotEstimate::Begin(Index index, uint64_t bytes) {
  pending_ = Pending{.index = index, .bytes = bytes};
  if (index <= snapshot_index_) pending_.reset();
}

void SnapshotEstimate::Wrote(uint64_t bytes) {
  if (pending_) pending_->written += bytes;
}

void SnapshotEstimate::Failed() {
  if (pending_) pending_->written = 0;
}

void SnapshotEstimate::Recorded(Index index) {
  if (pending_ && pending_->index == index) Reset(index, pending_->bytes);
}

void SnapshotEstimate::Refused(Index index, uint64_t bytes) {
  if (index > snapshot_index_)
    refused_ = Pending{.index = index, .bytes = bytes};
}

void SnapshotEstimate::Reset(Index index, uint64_t bytes) {
  snapshot_index_ = index;
  snapshot_bytes_ = bytes;
  if (pending_ && pending_->index <= index) pending_.reset();
  if (refused_ && refused_->index <= index) refused_.reset();
  while (!log_.empty() && log_.front().last <= index) {
    log_bytes_ -= log_.front().bytes;
    log_.pop_front();
  }
}

uint64_t SnapshotEstimate::Needed() const {
  uint64_t bytes = snapshot_bytes_ + log_bytes_;
  if (pending_) bytes = std::max(bytes, pending_->bytes);
  if (refused_) bytes = std::max(bytes, refused_->bytes);
  return bytes - std::min(bytes, Written());
}

}  // namespace raft::durable
