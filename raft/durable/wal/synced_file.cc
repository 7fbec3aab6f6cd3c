#include "raft/durable/wal/synced_file.h"

#include <fmt/format.h>

#include <charconv>
#include <string>
#include <utility>

#include "raft/durable/crc32c.h"
#include "raft/durable/file_system/in_order.h"
#include "raft/durable/file_system/paths.h"

namespace raft::wal {
namespace {

constexpr size_t kSyncedFieldBytes = 17;  // With the space after it.
constexpr size_t kSyncedLineBytes = (3 * kSyncedFieldBytes) + 9;

// The length is fixed, so a write needs no space and changes only one sector.
std::string SyncedLine(const Place& place) {
  const std::string text = fmt::format("{:016x} {:016x} {:016x}", place.number,
                                       place.sequence, place.offset);
  return fmt::format("{} {:08x}\n", text, durable::ExtendCrc32c(0, text));
}

}  // namespace

Result<std::optional<Place>> ReadSynced(durable::FileSystem& files,
                                        std::string_view directory) {
  const std::string path = durable::Join(directory, kSyncedFile);
  const Result<durable::PathKind> kind = files.Kind(path);
  if (!kind) return std::unexpected(kind.error());
  if (*kind != durable::PathKind::kFile) return std::nullopt;
  const Result<std::string> line = durable::ReadFile(files, path);
  if (!line) return std::unexpected(line.error());
  if (line->size() < kSyncedLineBytes) return std::nullopt;
  Place place;
  const char* next = line->data();
  for (uint64_t* field : {&place.number, &place.sequence, &place.offset}) {
    std::from_chars(next, next + kSyncedFieldBytes, *field, 16);
    next += kSyncedFieldBytes;
  }
  if (!line->starts_with(SyncedLine(place))) return std::nullopt;
  return place;
}

Result<void> SyncedFile::Open(durable::FileSystem& files,
                              std::string_view directory, const Place& place) {
  const auto open = [&]() -> Result<void> {
    const std::string path = durable::Join(directory, kSyncedFile);
    const Result<durable::PathKind> kind = files.Kind(path);
    if (!kind) return std::unexpected(kind.error());
    const Result<durable::FileHandle> file = files.Open(
        path, *kind == durable::PathKind::kNothing ? durable::OpenMode::kCreate
                                                   : durable::OpenMode::kWrite);
    if (!file) return std::unexpected(file.error());
    file_ = *file;
    return {};
  };
  Result<void> opened = durable::InOrder(
      open, [&] { return Write(files, place); }, [&] { return Sync(files); },
      [&] { return files.SyncDirectory(directory); });
  if (opened) return {};
  Close(files);
  if (durable::IsOutOfSpace(opened.error())) return {};
  return opened;
}

Result<void> SyncedFile::Write(durable::FileSystem& files, const Place& place) {
  if (!file_) return {};
  dirty_ = true;
  return files.Write(*file_, 0, SyncedLine(place));
}

Result<void> SyncedFile::Sync(durable::FileSystem& files) {
  if (!file_ || !std::exchange(dirty_, false)) return {};
  return files.SyncData(*file_);
}

void SyncedFile::Close(durable::FileSystem& files) {
  if (file_) files.Close(*file_);
  *this = {};
}

}  // namespace raft::wal
