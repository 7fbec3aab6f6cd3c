// The limits on the input of `raftproof lin` (docs/size-limits.md).
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>

namespace harness {

// How deeply lists, maps and sets may nest, by default and at most.
inline constexpr int kDepthMax = 100;
inline constexpr int kDepthOptionMax = 1000;

inline constexpr uint64_t kFileBytesMax = uint64_t{16} << 30;
// Past kFreelyInflatedBytes, a gzip file may expand by kInflationRatioMax.
inline constexpr uint64_t kFreelyInflatedBytes = uint64_t{256} << 20;
inline constexpr uint64_t kInflationRatioMax = 100;
inline constexpr uint64_t kRecordBytesMax = uint64_t{64} << 20;

struct ReadLimits {
  // Of one file, after decompression. If unset, kFileBytesMax and
  // kInflationRatioMax apply.
  std::optional<uint64_t> file_bytes = std::nullopt;
  uint64_t record_bytes = kRecordBytesMax;
  int depth = kDepthMax;
  size_t window_bytes = size_t{1} << 20;  // Read at a time.
  // Called with the bytes read so far: for each window, and while a pipe has no
  // data. It may throw to stop the reading.
  std::function<void(uint64_t bytes)> progress = nullptr;
};

}  // namespace harness
