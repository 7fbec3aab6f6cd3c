#include "raft/durable/forgetful/forgetful_file_system.h"

#include <fmt/format.h>

#include <algorithm>
#include <mutex>
#include <utility>

#include "raft/durable/forgetful/forgetful_disk.h"

namespace raft::durable {
namespace {

using Place = ForgetfulNames::Place;

std::unexpected<Error> Failed(std::string_view verb, std::string_view path,
                              std::string_view why) {
  return Fail(ErrorCode::kIo, fmt::format("cannot {} {}: {}", verb, path, why));
}

// What is at `path`; a failure if there is nothing, or not what is wanted.
Result<Place> FindKind(ForgetfulDisk& disk, std::string_view verb,
                       std::string_view path, bool directory) {
  Result<Place> place = disk.names().Find(path);
  if (!place) return place;
  if (place->node == nullptr) {
    return Failed(verb, path, "No such file or directory");
  }
  if (place->node->directory != directory) {
    return Failed(verb, path, directory ? "Not a directory" : "Is a directory");
  }
  return place;
}

// Where something new may be made.
Result<Place> FindRoom(ForgetfulDisk& disk, std::string_view verb,
                       std::string_view path) {
  const Result<void> space = disk.Try("space", verb, path);
  if (!space) return std::unexpected(space.error());
  Result<Place> place = disk.names().Find(path);
  if (!place) return place;
  if (place->directory == nullptr) {
    return Failed(verb, path, "No such file or directory");
  }
  if (place->node != nullptr) return Failed(verb, path, "File exists");
  return place;
}

}  // namespace

Result<std::shared_ptr<ForgetfulDisk>> ForgetfulFileSystem::MakeDisk(
    const ForgetfulOptions& options) {
  auto disk = std::make_shared<ForgetfulDisk>(options);
  const Result<void> begun = disk->names().Begin();
  if (!begun) return std::unexpected(begun.error());
  return disk;
}

Result<FileHandle> ForgetfulFileSystem::Open(std::string_view path,
                                             OpenMode mode) {
  const std::lock_guard lock(disk_->mutex);
  if (mode != OpenMode::kCreate) {
    const Result<Place> place = FindKind(*disk_, "open", path, false);
    if (!place) return std::unexpected(place.error());
    return disk_->Open(*place->node);
  }
  const Result<Place> place = FindRoom(*disk_, "create", path);
  if (!place) return std::unexpected(place.error());
  const auto made = disk_->names().Create(*place, /*directory=*/false);
  if (!made) return std::unexpected(made.error());
  const Result<void> leaked = disk_->MayLeak(*place->directory);
  if (!leaked) return std::unexpected(leaked.error());
  return disk_->Open(**made);
}

void ForgetfulFileSystem::Close(FileHandle file) {
  const std::lock_guard lock(disk_->mutex);
  disk_->Close(file);
}

Result<uint64_t> ForgetfulFileSystem::Size(FileHandle file) {
  const std::lock_guard lock(disk_->mutex);
  return disk_->FileOf(file).size();
}

Result<size_t> ForgetfulFileSystem::Read(FileHandle file, uint64_t offset,
                                         std::span<char> room) {
  const std::lock_guard lock(disk_->mutex);
  return disk_->FileOf(file).Read(offset, room);
}

Result<void> ForgetfulFileSystem::Write(FileHandle file, uint64_t offset,
                                        std::string_view bytes) {
  const std::lock_guard lock(disk_->mutex);
  ForgetfulFile& content = disk_->FileOf(file);
  const std::string path = disk_->names().PathOf(*disk_->At(file).node);
  Result<void> done = disk_->Try("write", "write", path);
  if (done && offset + bytes.size() > content.size()) {
    done = disk_->Try("space", "write", path);
  }
  if (done) done = content.Write(offset, bytes);
  return done ? disk_->MayLeak(content) : done;
}

Result<void> ForgetfulFileSystem::Truncate(FileHandle file, uint64_t size) {
  const std::lock_guard lock(disk_->mutex);
  ForgetfulFile& content = disk_->FileOf(file);
  if (size > content.size()) {
    const Result<void> space =
        disk_->Try("space", "truncate",
                   disk_->names().PathOf(*disk_->At(file).node));
    if (!space) return space;
  }
  const Result<void> done = content.Resize(size);
  return done ? disk_->MayLeak(content) : done;
}

Result<void> ForgetfulFileSystem::Preallocate(FileHandle file, uint64_t size) {
  const Result<uint64_t> before = Size(file);
  if (!before) return std::unexpected(before.error());
  return *before < size ? Truncate(file, size) : Result<void>{};
}

Result<void> ForgetfulFileSystem::SyncData(FileHandle file) {
  std::unique_lock lock(disk_->mutex);
  return disk_->Sync(disk_->FileOf(file),
                     disk_->names().PathOf(*disk_->At(file).node), lock);
}

Result<void> ForgetfulFileSystem::Lock(FileHandle file) {
  const std::lock_guard lock(disk_->mutex);
  return disk_->Lock(file);
}

Result<PathKind> ForgetfulFileSystem::Kind(std::string_view path) {
  const std::lock_guard lock(disk_->mutex);
  const Result<Place> place = disk_->names().Find(path);
  if (!place) return std::unexpected(place.error());
  if (place->below_file) return Failed("examine", path, "Not a directory");
  if (place->node == nullptr) return PathKind::kNothing;
  return place->node->directory ? PathKind::kDirectory : PathKind::kFile;
}

Result<void> ForgetfulFileSystem::Rename(std::string_view from,
                                         std::string_view to) {
  const std::lock_guard lock(disk_->mutex);
  const Result<Place> source = disk_->names().Find(from);
  if (!source) return std::unexpected(source.error());
  const Result<Place> target = disk_->names().Find(to);
  if (!target) return std::unexpected(target.error());
  if (source->node == nullptr || target->directory != source->directory) {
    return Failed("rename", from, "No such file or directory");
  }
  if (target->node != nullptr &&
      (source->node->directory || target->node->directory)) {
    return Failed("rename", from, "File exists");
  }
  ForgetfulNode& directory = *source->directory;
  disk_->names().Make(directory, {source->name, target->name, source->node});
  return disk_->MayLeak(directory);
}

Result<void> ForgetfulFileSystem::Remove(std::string_view path) {
  const std::lock_guard lock(disk_->mutex);
  const Result<Place> place = disk_->names().Find(path);
  if (!place) return std::unexpected(place.error());
  if (place->node == nullptr || place->directory == nullptr) {
    return Failed("remove", path, "No such file or directory");
  }
  if (place->node->directory) {
    const Result<void> read = disk_->names().ReadNames(*place->node);
    if (!read) return read;
    if (!place->node->names.empty()) {
      return Failed("remove", path, "Directory not empty");
    }
  }
  disk_->names().Make(*place->directory, {place->name, "", nullptr});
  return disk_->MayLeak(*place->directory);
}

Result<std::vector<std::string>> ForgetfulFileSystem::List(
    std::string_view directory) {
  const std::lock_guard lock(disk_->mutex);
  const Result<Place> place = FindKind(*disk_, "list", directory, true);
  if (!place) return std::unexpected(place.error());
  const Result<void> read = disk_->names().ReadNames(*place->node);
  if (!read) return std::unexpected(read.error());
  std::vector<std::string> names;
  for (const auto& [name, node] : place->node->names) names.push_back(name);
  return names;
}

Result<void> ForgetfulFileSystem::MakeDirectory(std::string_view path) {
  const std::lock_guard lock(disk_->mutex);
  const Result<Place> place = FindRoom(*disk_, "create the directory", path);
  if (!place) return std::unexpected(place.error());
  const auto made = disk_->names().Create(*place, /*directory=*/true);
  if (!made) return std::unexpected(made.error());
  return disk_->MayLeak(*place->directory);
}

Result<void> ForgetfulFileSystem::SyncDirectory(std::string_view path) {
  std::unique_lock lock(disk_->mutex);
  const Result<Place> place =
      FindKind(*disk_, "sync the directory", path, true);
  if (!place) return std::unexpected(place.error());
  return disk_->Sync(*place->node, path, lock);
}

std::optional<DiskSpace> ForgetfulFileSystem::SpaceAt(
    std::string_view /*path*/) {
  const std::lock_guard lock(disk_->mutex);
  if (!disk_->HasFault("low")) return std::nullopt;
  return DiskSpace{.device = 0, .total = 1 << 30, .free = 0, .allocated = 0};
}

}  // namespace raft::durable
