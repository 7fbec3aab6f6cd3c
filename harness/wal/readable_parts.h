// Lets the offline tools read a file around its bad blocks.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "raft/base/error.h"
#include "raft/durable/file_system/posix_file_system.h"

namespace harness {

// A block that fails with EIO reads as bytes that fail every checksum, so it
// counts as damage. It is not read a second time.
class ReadableParts final : public raft::durable::PosixFileSystem {
 public:
  raft::Result<raft::durable::FileHandle> Open(
      std::string_view path, raft::durable::OpenMode mode) override;
  raft::Result<size_t> Read(raft::durable::FileHandle file, uint64_t offset,
                            std::span<char> room) override;

  // `bytes 4096 to 8191 of PATH are unreadable`, for each range that has failed
  // since the last call.
  std::vector<std::string> TakeUnreadable();

 private:
  struct BadBlocks {
    uint64_t file_bytes = 0;
    std::set<uint64_t> offsets;
  };

  raft::Result<size_t> ReadBlocks(raft::durable::FileHandle file,
                                  uint64_t offset, std::span<char> room);

  std::map<raft::durable::FileHandle, std::string> paths_;
  std::map<std::string, BadBlocks> bad_;
};

}  // namespace harness
