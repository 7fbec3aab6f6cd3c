#include "raft/durable/file_system/paths.h"

#include <cstddef>
#include <cstdint>
#include <new>
#include <utility>

#include "raft/base/check.h"
#include "raft/durable/file_system/in_order.h"

namespace raft::durable {
namespace {

// Calls `use` with the open file and closes it, whatever became of that.
template <typename Use>
auto With(FileSystem& files, std::string_view path, OpenMode mode,
          const Use& use) -> decltype(use(FileHandle{})) {
  const Result<FileHandle> file = files.Open(path, mode);
  if (!file) return std::unexpected(file.error());
  auto result = use(*file);
  files.Close(*file);
  return result;
}

// All bytes of a file, in a string of either kind.
template <typename String>
Result<String> ReadInto(String room, FileSystem& files, std::string_view path) {
  const auto read = [&](FileHandle file) -> Result<String> {
    const Result<uint64_t> size = files.Size(file);
    if (!size) return std::unexpected(size.error());
    try {
      room.resize(*size);
    } catch (const std::bad_alloc&) {
      return Fail(ErrorCode::kIo, "cannot read " + std::string(path) +
                                      ": the file does not fit in memory");
    }
    const Result<size_t> count = files.Read(file, 0, room);
    if (!count) return std::unexpected(count.error());
    RAFT_CHECK(*count <= *size, "read {} bytes from an input of {}", *count,
               *size);
    room.resize(*count);
    return std::move(room);
  };
  return With(files, path, OpenMode::kRead, read);
}

// Writes pieces to a file, small ones together, long ones without a copy.
class PieceWriter {
 public:
  PieceWriter(FileSystem& files, FileHandle file, uint64_t write_bytes)
      : files_(files), file_(file), write_bytes_(write_bytes) {}

  void Put(std::string_view piece) {
    if (piece.size() < write_bytes_) {
      small_ += piece;
      if (small_.size() >= write_bytes_) Flush();
      return;
    }
    Flush();
    Write(piece);
  }
  // Writes what is left. Returns what has failed first.
  Result<void> Finish() {
    Flush();
    return written_;
  }

 private:
  void Flush() {
    Write(small_);
    small_.clear();
  }
  void Write(std::string_view bytes) {
    if (!written_) return;
    written_ = files_.Write(file_, at_, bytes);
    at_ += bytes.size();
  }

  FileSystem& files_;
  const FileHandle file_;
  const uint64_t write_bytes_;
  std::string small_;
  uint64_t at_ = 0;
  Result<void> written_;
};

Result<void> RemoveIfThere(FileSystem& files, std::string_view path) {
  const Result<PathKind> kind = files.Kind(path);
  if (!kind) return std::unexpected(kind.error());
  return *kind == PathKind::kNothing ? Result<void>{} : files.Remove(path);
}

}  // namespace

std::string Join(std::string_view directory, std::string_view name) {
  RAFT_CHECK(!name.empty(), "empty file name in {}", directory);
  std::string path(directory);
  path += '/';
  path += name;
  return path;
}

std::string_view WithoutLastSlashes(std::string_view path) {
  while (path.size() > 1 && path.back() == '/') path.remove_suffix(1);
  return path;
}

std::string ParentOf(std::string_view path) {
  path = WithoutLastSlashes(path);
  const size_t slash = path.rfind('/');
  if (slash == std::string_view::npos) return ".";
  return std::string(path.substr(0, slash == 0 ? 1 : slash));
}

Result<std::string> ReadFile(FileSystem& files, std::string_view path,
                             std::string room) {
  return ReadInto(std::move(room), files, path);
}

Result<ByteString> ReadFileToKeep(FileSystem& files, std::string_view path) {
  return ReadInto(ByteString(), files, path);
}

Result<void> ReplaceFile(FileSystem& files, std::string_view path,
                         std::initializer_list<std::string_view> parts) {
  return ReplaceFile(files, path, [&](const Put& put) -> Result<void> {
    for (const std::string_view part : parts) put(part);
    return {};
  });
}

Result<void> ReplaceFile(FileSystem& files, std::string_view path,
                         const Pieces& pieces, uint64_t write_bytes) {
  const std::string temporary = std::string(path) + ".tmp";
  const auto write = [&](FileHandle file) {
    PieceWriter writer(files, file, write_bytes);
    return InOrder(
        [&] {
          return pieces([&](std::string_view piece) { writer.Put(piece); });
        },
        [&] { return writer.Finish(); },
        [&] { return files.SyncData(file); });
  };
  const Result<void> replaced = InOrder(
      [&] { return RemoveIfThere(files, temporary); },
      [&] { return With(files, temporary, OpenMode::kCreate, write); },
      [&] { return files.Rename(temporary, path); },
      [&] { return files.SyncDirectory(ParentOf(path)); });
  if (!replaced) files.Discard(temporary);
  return replaced;
}

bool IsOutOfSpace(const Error& error) {
  return error.cause == ErrorCause::kNoSpace;
}

}  // namespace raft::durable
