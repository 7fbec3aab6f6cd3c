#include "raft/cluster/http/checked_blocks.h"

#include <xxhash.h>

#include <optional>

namespace raft::http {
namespace {

constexpr size_t kBlockHeadBytes = 16;

// The inverted copy exposes a damaged length at once. It also makes a block
// invalid as a frame, should the two ends disagree about this layer.
uint64_t LengthTwice(uint64_t length) { return ~length << 32U | length; }

}  // namespace

uint64_t ChecksumOf(std::string_view bytes) {
  return XXH3_64bits(bytes.data(), bytes.size());
}

std::string InCheckedBlocks(std::string_view bytes) {
  std::string blocks;
  blocks.reserve(bytes.size() +
                 (((bytes.size() / kBlockBytesMax) + 1) * kBlockHeadBytes));
  for (size_t at = 0; at < bytes.size(); at += kBlockBytesMax) {
    const std::string_view data = bytes.substr(at, kBlockBytesMax);
    PutNumber(LengthTwice(data.size()), blocks);
    PutNumber(ChecksumOf(data), blocks);
    blocks += data;
  }
  return blocks;
}

Result<std::string_view> CheckedBlockReader::Next() {
  const auto damaged = [] {
    return Fail(ErrorCode::kBadBytes,
                "checksum mismatch: the stream was damaged in transit");
  };
  if (length_ == 0) {
    if (bytes_.size() < kBlockHeadBytes) return "";
    const uint64_t twice = bytes_.TakeNumber().value_or(0);
    hash_ = bytes_.TakeNumber().value_or(0);
    length_ = static_cast<uint32_t>(twice);
    if (twice != LengthTwice(length_) || length_ == 0 ||
        length_ > kBlockBytesMax)
      return damaged();
  }
  const std::optional<std::string_view> data = bytes_.Take(length_);
  if (!data) return "";
  length_ = 0;
  if (ChecksumOf(*data) != hash_) return damaged();
  return *data;
}

}  // namespace raft::http
