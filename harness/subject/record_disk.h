// RecordDisk: the disk of a subject's node, as a list of opaque records.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "raft/base/payload.h"

namespace harness::subject {

// A value. A prefix of the records is durable.
class RecordDisk {
 public:
  const std::vector<raft::Payload>& records() const { return records_; }
  size_t unsynced() const { return records_.size() - durable_; }
  size_t flushes() const { return flushes_.size(); }

  void Write(const raft::Payload& record) { records_.push_back(record); }
  void Sync() { durable_ = records_.size(); }
  // A flush covers the records that were written before it began.
  void BeginFlush() { flushes_.push_back(records_.size()); }
  // Completes the oldest flush. REQUIRES: flushes() > 0.
  void EndFlush() {
    durable_ = std::max(durable_, flushes_.front());
    flushes_.erase(flushes_.begin());
  }
  // Loses all unsynced records but the first `keep`.
  void Crash(uint64_t keep) {
    records_.resize(durable_ + std::min<uint64_t>(keep, unsynced()));
    Sync();
    flushes_.clear();
  }

 private:
  std::vector<raft::Payload> records_;
  size_t durable_ = 0;
  std::vector<size_t> flushes_;  // The number of records that each covers.
};

}  // namespace harness::subject
