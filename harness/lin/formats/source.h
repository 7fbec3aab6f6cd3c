// Source: a sliding window over the text of a file.
//
// It decompresses gzip, converts UTF-16 to UTF-8 and drops a byte order mark.
// Errors name the file.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "harness/lin/read_limits.h"
#include "raft/base/error.h"

namespace harness {

// By path, the bytes of the pipes that were read, so that they can be read
// again. A pipe with too many bytes has no value.
using PipeCache = std::map<std::string, std::optional<std::string>>;

class ByteStream;

class Source {
 public:
  // "-" is the standard input. `limits` and `pipes`, which may be null, must
  // outlive the source.
  static raft::Result<Source> Open(const std::string& path,
                                   const ReadLimits& limits, PipeCache* pipes);
  // `bytes` must outlive the source, too.
  static Source Of(std::string_view path, std::string_view bytes,
                   const ReadLimits& limits);
  Source(Source&& other) noexcept;
  ~Source();

  // Empty before the first Extend.
  std::string_view text() const { return window_; }
  // Whether the window reaches the end of the file.
  bool at_end() const { return at_end_; }
  // Drops the text before `keep`, which points into text(), and reads at least
  // as much as remains. Invalidates all views of the text.
  raft::Result<void> Extend(const char* keep);

 private:
  Source(std::string path, std::unique_ptr<ByteStream> stream,
         const ReadLimits& limits);
  raft::Result<void> CheckSize() const;
  void Decode(size_t from);

  enum class Encoding : uint8_t { kUnknown, kUtf8, kLittleEndian, kBigEndian };

  std::string path_;
  std::unique_ptr<ByteStream> stream_;
  const ReadLimits& limits_;
  std::string window_;
  std::string undecoded_;  // The start of a UTF-16 character.
  Encoding encoding_ = Encoding::kUnknown;
  uint64_t bytes_ = 0;  // Read so far, after decompression.
  bool at_end_ = false;
};

}  // namespace harness
