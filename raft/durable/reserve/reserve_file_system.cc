#include "raft/durable/reserve/reserve_file_system.h"

namespace raft::durable {
namespace {

// Released in addition to a write's own bytes, for whole blocks and metadata.
constexpr uint64_t kExtraBytes = 64 << 10;

}  // namespace

// Another program may take the released space first, so this loops. It ends
// because each round shrinks the reserve.
template <typename Call>
auto ReserveFileSystem::Retry(std::string_view path, uint64_t bytes,
                              const Call& call) {
  auto result = call();
  for (uint64_t extra = kExtraBytes; !result && IsOutOfSpace(result.error()) &&
                                     reserve_->Release(path, bytes + extra);
       extra += kExtraBytes) {
    result = call();
  }
  return result;
}

Result<FileHandle> ReserveFileSystem::Open(std::string_view path,
                                           OpenMode mode) {
  Result<FileHandle> file =
      Retry(path, 0, [&] { return files_->Open(path, mode); });
  if (file) paths_[*file] = path;
  return file;
}

void ReserveFileSystem::Close(FileHandle file) {
  paths_.erase(file);
  files_->Close(file);
}

Result<void> ReserveFileSystem::Write(FileHandle file, uint64_t offset,
                                      std::string_view bytes) {
  return Retry(paths_.at(file), bytes.size(),
               [&] { return files_->Write(file, offset, bytes); });
}

Result<void> ReserveFileSystem::Truncate(FileHandle file, uint64_t size) {
  return Retry(paths_.at(file), 0,
               [&] { return files_->Truncate(file, size); });
}

Result<void> ReserveFileSystem::Preallocate(FileHandle file, uint64_t size) {
  const std::optional<bool> room = reserve_->HasRoomFor(paths_.at(file), size);
  if (!room) return files_->Preallocate(file, size);
  if (*room) {
    Result<void> allocated = files_->Preallocate(file, size);
    if (allocated || !IsOutOfSpace(allocated.error())) return allocated;
  }
  const Result<uint64_t> before = files_->Size(file);
  if (!before) return std::unexpected(before.error());
  return *before < size ? Truncate(file, size) : Result<void>{};
}

Result<void> ReserveFileSystem::Rename(std::string_view from,
                                       std::string_view to) {
  return Retry(to, 0, [&] { return files_->Rename(from, to); });
}

Result<void> ReserveFileSystem::Link(std::string_view from,
                                     std::string_view to) {
  return Retry(to, 0, [&] { return files_->Link(from, to); });
}

Result<void> ReserveFileSystem::MakeDirectory(std::string_view path) {
  return Retry(path, 0, [&] { return files_->MakeDirectory(path); });
}

}  // namespace raft::durable
