// Files as durable storage uses them: whole ones, and names that are replaced.
#pragma once

#include <cstdint>
#include <functional>
#include <initializer_list>
#include <string>
#include <string_view>

#include "raft/base/byte_string.h"
#include "raft/base/error.h"
#include "raft/durable/file_system/file_system.h"

namespace raft::durable {

// Names that a log or snapshot directory may contain without a warning: the
// file of reserved space, and the directory that mkfs puts on a new volume.
inline constexpr std::string_view kReserveFile = "reserve";
inline constexpr std::string_view kLostAndFound = "lost+found";

// `directory/name`.
std::string Join(std::string_view directory, std::string_view name);
// `a` of `a//`; the root stays what it is.
std::string_view WithoutLastSlashes(std::string_view path);
// The directory in which `path` is: "." if it has no slash.
std::string ParentOf(std::string_view path);

// All bytes of a file. They take the memory of `room`, if it has enough.
Result<std::string> ReadFile(FileSystem& files, std::string_view path,
                             std::string room = {});
// The same in memory that a Payload can take over.
Result<ByteString> ReadFileToKeep(FileSystem& files, std::string_view path);

// Gives `path` these bytes, one part behind the other, as a whole: written and
// synced under another name (`path` with ".tmp"), renamed, and the directory
// synced. After a crash the file is the old or the new one. A left-over of an
// attempt before is replaced. A failure removes the temporary file.
Result<void> ReplaceFile(FileSystem& files, std::string_view path,
                         std::initializer_list<std::string_view> parts);
inline Result<void> ReplaceFile(FileSystem& files, std::string_view path,
                                std::string_view bytes) {
  return ReplaceFile(files, path, {bytes});
}

// Takes the next bytes of something long: few, or many.
using Put = std::function<void(std::string_view)>;
// Hands all bytes of something to `put`, one piece behind the other, and so
// need not have them in memory together.
using Pieces = std::function<Result<void>(const Put& put)>;

inline constexpr uint64_t kUsualWriteBytes = 1 << 20;

// The same with the bytes that `pieces` hands over. If that fails, so does
// this, and the file is the old one. Pieces of fewer than `write_bytes` are
// collected until they are as many.
Result<void> ReplaceFile(FileSystem& files, std::string_view path,
                         const Pieces& pieces,
                         uint64_t write_bytes = kUsualWriteBytes);

// True if `error` reports a full disk or quota, and is not a failed sync.
bool IsOutOfSpace(const Error& error);

}  // namespace raft::durable
