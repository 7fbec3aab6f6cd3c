#include "harness/wal/readable_parts.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace harness {
namespace {

using raft::durable::FileHandle;

constexpr uint64_t kBlockBytes = 4096;
// Zeros would look like the end of a log.
constexpr char kUnreadableByte = '\xff';

bool IsDeviceError(const raft::Result<size_t>& read) {
  return !read && read.error().cause == raft::ErrorCause::kUnreadable;
}

}  // namespace

raft::Result<FileHandle> ReadableParts::Open(std::string_view path,
                                             raft::durable::OpenMode mode) {
  raft::Result<FileHandle> file = PosixFileSystem::Open(path, mode);
  if (file) paths_[*file] = path;
  return file;
}

raft::Result<size_t> ReadableParts::Read(FileHandle file, uint64_t offset,
                                         std::span<char> room) {
  if (!bad_.contains(paths_[file])) {
    raft::Result<size_t> read = PosixFileSystem::Read(file, offset, room);
    if (!IsDeviceError(read)) return read;
  }
  return ReadBlocks(file, offset, room);
}

raft::Result<size_t> ReadableParts::ReadBlocks(FileHandle file, uint64_t offset,
                                               std::span<char> room) {
  const raft::Result<uint64_t> size = Size(file);
  if (!size) return std::unexpected(size.error());
  BadBlocks& bad = bad_[paths_[file]];
  bad.file_bytes = *size;
  const uint64_t end = std::min(offset + room.size(), *size);
  uint64_t at = offset;
  while (at < end) {
    const uint64_t block = at / kBlockBytes * kBlockBytes;
    const std::span<char> part =
        room.subspan(at - offset, std::min(block + kBlockBytes, end) - at);
    if (!bad.offsets.contains(block)) {
      raft::Result<size_t> read = PosixFileSystem::Read(file, at, part);
      if (IsDeviceError(read)) {
        bad.offsets.insert(block);
      } else if (!read) {
        return read;
      } else if (*read < part.size()) {
        return at - offset + *read;
      }
    }
    if (bad.offsets.contains(block)) std::ranges::fill(part, kUnreadableByte);
    at += part.size();
  }
  return at - offset;
}

std::vector<std::string> ReadableParts::TakeUnreadable() {
  std::vector<std::string> lines;
  for (const auto& [path, bad] : std::exchange(bad_, {})) {
    for (auto block = bad.offsets.begin(); block != bad.offsets.end();) {
      const uint64_t first = *block;
      uint64_t end = first;
      for (; block != bad.offsets.end() && *block == end; ++block)
        end += kBlockBytes;
      lines.push_back(fmt::format("bytes {} to {} of {} are unreadable", first,
                                  std::min(end, bad.file_bytes) - 1, path));
    }
  }
  return lines;
}

}  // namespace harness
