// The layer of checksums under a stream between two members that both have it.
// A block is its length, twice, the hash of its data, and the data. Blocks are
// independent of frames.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "raft/base/error.h"
#include "raft/cluster/http/incoming_bytes.h"

namespace raft::http {

inline constexpr size_t kBlockBytesMax = size_t{16} << 10U;

std::string InCheckedBlocks(std::string_view bytes);

// The receiving end. A value; for one thread.
class CheckedBlockReader {
 public:
  void Put(std::string_view bytes) { bytes_.Put(bytes); }
  // The data of the next block, valid until Put; empty if none is whole yet.
  // kBadBytes for a damaged block, after which the stream means nothing.
  Result<std::string_view> Next();
  bool between_blocks() const { return length_ == 0 && bytes_.size() == 0; }

 private:
  IncomingBytes bytes_;
  uint64_t length_ = 0;  // Of the block whose data is to come.
  uint64_t hash_ = 0;
};

// XXH3 with 64 bits.
uint64_t ChecksumOf(std::string_view bytes);

}  // namespace raft::http
