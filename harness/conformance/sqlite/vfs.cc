#include "harness/conformance/sqlite/vfs.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "raft/durable/file_system/paths.h"

namespace sqlite_example {
namespace {

using raft::durable::OpenMode;
using raft::durable::PathKind;

struct Vfs : sqlite3_vfs {
  // NOLINTNEXTLINE(cppcoreguidelines-pro-type-member-init): the base is copied.
  Vfs() : sqlite3_vfs(*sqlite3_vfs_find(nullptr)) {}
  Vfs(const Vfs&) = delete;
  ~Vfs() { sqlite3_vfs_unregister(this); }

  std::unique_ptr<raft::durable::FileSystem> files;
  std::string name;
  // The WAL index, which the connections share.
  std::map<int, std::vector<char>> regions;
  // Its locks: the mode of each holder.
  std::array<std::map<sqlite3_file*, int>, SQLITE_SHM_NLOCK> locks;
};

struct File {
  sqlite3_file base = {};  // First, as SQLite requires.
  Vfs* vfs = nullptr;
  raft::durable::FileHandle handle = 0;
  const char* unsynced_name = nullptr;  // Of a journal, until its first sync.
};

File& Of(sqlite3_file* file) { return *reinterpret_cast<File*>(file); }
auto& Files(sqlite3_vfs* vfs) { return *static_cast<Vfs*>(vfs)->files; }
auto& Files(sqlite3_file* file) { return Files(Of(file).vfs); }
int Code(const auto& result) { return result ? SQLITE_OK : SQLITE_IOERR; }

int Close(sqlite3_file* file) {
  Files(file).Close(Of(file).handle);
  return SQLITE_OK;
}

int Read(sqlite3_file* file, void* data, int size, sqlite3_int64 at) {
  const std::span buffer(static_cast<char*>(data), size);
  const auto read = Files(file).Read(Of(file).handle, at, buffer);
  if (!read || *read == buffer.size()) return Code(read);
  std::ranges::fill(buffer.subspan(*read), '\0');
  return SQLITE_IOERR_SHORT_READ;
}

int Write(sqlite3_file* file, const void* data, int size, sqlite3_int64 at) {
  const std::string_view bytes(static_cast<const char*>(data), size);
  return Code(Files(file).Write(Of(file).handle, at, bytes));
}

int Truncate(sqlite3_file* file, sqlite3_int64 size) {
  return Code(Files(file).Truncate(Of(file).handle, size));
}

int Sync(sqlite3_file* file, int /*flags*/) {
  if (!Files(file).SyncData(Of(file).handle)) return SQLITE_IOERR_FSYNC;
  const char* const name = std::exchange(Of(file).unsynced_name, nullptr);
  if (name == nullptr) return SQLITE_OK;
  return Code(Files(file).SyncDirectory(raft::durable::ParentOf(name)));
}

int Size(sqlite3_file* file, sqlite3_int64* size) {
  const auto found = Files(file).Size(Of(file).handle);
  *size = static_cast<sqlite3_int64>(found.value_or(0));
  return Code(found);
}

int IsReserved(sqlite3_file* /*file*/, int* reserved) {
  *reserved = 0;
  return SQLITE_OK;
}

int MapIndex(sqlite3_file* file, int number, int size, int extend,
             volatile void** memory) {
  std::vector<char>& region = Of(file).vfs->regions[number];
  if (extend != 0) region.resize(size);
  *memory = region.empty() ? nullptr : region.data();
  return SQLITE_OK;
}

// These locks keep a checkpoint from overwriting what a reader still needs.
int LockIndex(sqlite3_file* file, int first, int count, int flags) {
  const auto locks = std::span(Of(file).vfs->locks).subspan(first, count);
  if ((flags & SQLITE_SHM_UNLOCK) != 0) {
    for (auto& holders : locks) holders.erase(file);
    return SQLITE_OK;
  }
  for (const auto& holders : locks) {
    for (const auto& [holder, mode] : holders) {
      const bool exclusive = ((mode | flags) & SQLITE_SHM_EXCLUSIVE) != 0;
      if (holder != file && exclusive) return SQLITE_BUSY;
    }
  }
  for (auto& holders : locks) holders[file] = flags;
  return SQLITE_OK;
}

int UnmapIndex(sqlite3_file* file, int /*remove*/) {
  return LockIndex(file, 0, SQLITE_SHM_NLOCK, SQLITE_SHM_UNLOCK);
}

constexpr sqlite3_io_methods kMethods = {
    .iVersion = 2,
    .xClose = Close,
    .xRead = Read,
    .xWrite = Write,
    .xTruncate = Truncate,
    .xSync = Sync,
    .xFileSize = Size,
    // In WAL mode only the checkpoint on close needs these, and that is off.
    .xLock = [](sqlite3_file*, int) { return SQLITE_OK; },
    .xUnlock = [](sqlite3_file*, int) { return SQLITE_OK; },
    .xCheckReservedLock = IsReserved,
    .xFileControl = [](sqlite3_file*, int, void*) { return SQLITE_NOTFOUND; },
    .xSectorSize = [](sqlite3_file*) { return 512; },
    .xDeviceCharacteristics =
        [](sqlite3_file*) { return SQLITE_IOCAP_POWERSAFE_OVERWRITE; },
    .xShmMap = MapIndex,
    .xShmLock = LockIndex,
    .xShmBarrier = [](sqlite3_file*) {},
    .xShmUnmap = UnmapIndex,
    .xFetch = nullptr,
    .xUnfetch = nullptr};

int Open(sqlite3_vfs* vfs, const char* path, sqlite3_file* file, int flags,
         int* granted) {
  file->pMethods = nullptr;
  if (path == nullptr) return SQLITE_CANTOPEN;
  const auto kind = Files(vfs).Kind(path);
  if (!kind) return SQLITE_IOERR;
  const bool may_create = (flags & SQLITE_OPEN_CREATE) != 0;
  const bool creates = may_create && *kind == PathKind::kNothing;
  const auto handle =
      Files(vfs).Open(path, creates ? OpenMode::kCreate : OpenMode::kWrite);
  if (!handle) return SQLITE_IOERR;
  const bool is_journal = (flags & SQLITE_OPEN_MAIN_DB) == 0;
  new (file) File{{&kMethods},
                  static_cast<Vfs*>(vfs),
                  *handle,
                  may_create && is_journal ? path : nullptr};
  if (granted != nullptr) *granted = flags;
  return SQLITE_OK;
}

int Delete(sqlite3_vfs* vfs, const char* path, int sync) {
  const auto removed = Files(vfs).Remove(path);
  if (!removed || sync == 0) return Code(removed);
  return Code(Files(vfs).SyncDirectory(raft::durable::ParentOf(path)));
}

int Exists(sqlite3_vfs* vfs, const char* path, int /*flags*/, int* exists) {
  const auto kind = Files(vfs).Kind(path);
  *exists = kind == PathKind::kFile ? 1 : 0;
  return Code(kind);
}

int FullPath(sqlite3_vfs* /*vfs*/, const char* path, int size, char* full) {
  sqlite3_snprintf(size, full, "%s", path);
  return SQLITE_OK;
}

}  // namespace

std::shared_ptr<sqlite3_vfs> MakeVfs(
    std::unique_ptr<raft::durable::FileSystem> files) {
  const auto vfs = std::make_shared<Vfs>();
  vfs->files = std::move(files);
  vfs->name = "raft-" + std::to_string(reinterpret_cast<uintptr_t>(vfs.get()));
  vfs->zName = vfs->name.c_str();
  vfs->szOsFile = sizeof(File);
  vfs->xOpen = Open;
  vfs->xDelete = Delete;
  vfs->xAccess = Exists;
  vfs->xFullPathname = FullPath;
  sqlite3_vfs_register(vfs.get(), /*makeDflt=*/0);
  return vfs;
}

}  // namespace sqlite_example
