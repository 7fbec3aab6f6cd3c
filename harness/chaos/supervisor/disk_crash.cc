// What a power cut, a wipe and a restart do to a node's files.
#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>

#include "harness/chaos/supervisor/disk.h"
#include "harness/chaos/supervisor/mounts.h"
#include "harness/chaos/supervisor/wire.h"

namespace harness::supervisor {
namespace {

namespace fs = std::filesystem;

// Holds the files that are between their lost names and their durable ones.
fs::path Detached() { return fs::path(kDiskRoot) / "detached"; }
fs::path Detached(ino_t inode) { return Detached() / std::to_string(inode); }

struct stat StatusAt(const fs::path& path) {
  struct stat info{};
  lstat(path.c_str(), &info);
  return info;
}

std::vector<fs::path> EntriesOf(const fs::path& folder) {
  return {fs::directory_iterator(folder), {}};
}

// A name that no trapped call has created, such as a socket's, keeps its place.
void RequireRestored(int result, const fs::path& path) {
  if (result == 0 || errno == EEXIST) return;
  Abort("cannot restore " + path.string() + ": " + std::strerror(errno));
}

void AddDurableFiles(int node, const DiskFile& directory,
                     std::set<ino_t>& inodes) {
  for (const auto& [name, entry] : directory.names) {
    if (entry.node == node && entry.durable &&
        inodes.insert(entry.durable->inode).second) {
      AddDurableFiles(node, *entry.durable, inodes);
    }
  }
}

}  // namespace

// Removes the node's unsynced names. Returns true if another node has written
// below `folder`: a real cluster would not share it, so it must stay.
bool Disk::DetachNames(int node, const fs::path& folder,
                       const std::set<ino_t>& wanted) {
  auto& names = FileOf(StatusAt(folder))->names;
  bool is_shared = false;
  for (const fs::path& path : EntriesOf(folder)) {
    if (path == Detached()) continue;
    const struct stat info = StatusAt(path);
    const bool is_directory = S_ISDIR(info.st_mode);
    bool stays = is_directory && DetachNames(node, path, wanted);
    for (const int writer : FileOf(info)->writers) {
      stays |= writer != node && writer < kFirstClient;
    }
    is_shared |= stays;
    const fs::path detached = Detached(info.st_ino);
    if (!is_directory && wanted.contains(info.st_ino)) {
      RequireRestored(link(path.c_str(), detached.c_str()), path);
    }
    const auto entry = names.find(path.filename());
    if (entry == names.end() || entry->second.node != node) continue;
    if (stays) {
      names.erase(entry);
    } else {
      RequireRestored(is_directory ? rename(path.c_str(), detached.c_str())
                                   : unlink(path.c_str()),
                      path);
    }
  }
  return is_shared;
}

// A file that was removed comes back empty, and gets its data with the others.
void Disk::Attach(int node, const DiskFilePointer& file, const fs::path& path) {
  const bool is_directory = S_ISDIR(file->mode);
  if (const fs::path detached = Detached(file->inode);
      StatusAt(detached).st_ino != 0) {
    RequireRestored(
        (is_directory ? rename : link)(detached.c_str(), path.c_str()), path);
    return;
  }
  if (files_.contains(file->inode) || StatusAt(path).st_ino != 0) return;
  if (is_directory) {
    RequireRestored(mkdir(path.c_str(), 0), path);
  } else if (S_ISLNK(file->mode)) {
    RequireRestored(symlink(file->link_target.c_str(), path.c_str()), path);
  } else {
    RequireRestored(mknod(path.c_str(), file->mode, 0), path);
  }
  if (!S_ISLNK(file->mode)) chmod(path.c_str(), file->mode);
  file->inode = StatusAt(path).st_ino;
  file->openers.insert(node);
  files_[file->inode] = file;
  if (!is_directory) {
    RequireRestored(link(path.c_str(), Detached(file->inode).c_str()), path);
  }
}

void Disk::AttachNames(int node, const fs::path& folder) {
  for (const auto& [name, entry] : FileOf(StatusAt(folder))->names) {
    if (entry.node == node && entry.durable) {
      Attach(node, entry.durable, folder / name);
    }
  }
  for (const fs::path& path : EntriesOf(folder)) {
    if (path != Detached() && S_ISDIR(StatusAt(path).st_mode)) {
      AttachNames(node, path);
    }
  }
}

void Disk::LoseNames(int node) {
  std::set<ino_t> wanted;
  for (const auto& [inode, file] : files_) AddDurableFiles(node, *file, wanted);
  fs::create_directory(Detached());
  DetachNames(node, kDiskRoot, wanted);
  AttachNames(node, kDiskRoot);
  fs::remove_all(Detached());
}

// A directory stays if it has the files of others.
int Disk::EraseWritten(int node, const fs::path& folder) {
  int erased = 0;
  std::vector<Listed> all = ListBelow(folder);
  std::ranges::reverse(all);
  for (const auto& [path, info] : all) {
    const DiskFile* const file = Find(info.st_ino);
    if (file != nullptr && file->writers.contains(node) &&
        std::remove(path.c_str()) == 0 && S_ISREG(info.st_mode) &&
        !file->in_memory) {
      ++erased;
    }
  }
  return erased;
}

// The node's names that remain are durable.
void Disk::ForgetErased(int node) {
  ForgetClosedTemporaries();
  std::set<ino_t> live;
  for (const auto& [path, info] : ListBelow(kDiskRoot)) {
    live.insert(info.st_ino);
  }
  for (const auto& [inode, file] : files_) {
    std::erase_if(file->names, [node](const auto& entry) {
      return entry.second.node == node;
    });
  }
  std::erase_if(files_, [&](const auto& entry) {
    return !live.contains(entry.first) && !temporaries_.contains(entry.first);
  });
}

Disk::Losses Disk::CutPower(int node, PowerCut cut) {
  Losses losses;
  for (const auto& [inode, file] : files_) {
    if (S_ISREG(file->mode) && !file->in_memory &&
        file->writers.contains(node)) {
      ++losses.written_files;
    }
    for (const auto& [name, entry] : file->names) {
      if (cut.loses_names && !file->in_memory && entry.node == node &&
          entry.durable != entry.current) {
        ++losses.changed_files;
      }
    }
  }
  if (cut.loses_names) LoseNames(node);
  EraseWritten(node, SharedMemoryOf(node));
  ForgetErased(node);
  for (const auto& [path, info] : ListBelow(kDiskRoot)) {
    if (!S_ISREG(info.st_mode)) continue;
    DiskFile& file = *FileOf(info);
    if (file.openers.contains(node) &&
        file.data.LoseUnsynced(Fd(open(path.c_str(), O_RDWR | O_CLOEXEC)),
                               cut.tearing ? &*cut.tearing : nullptr)) {
      ++losses.changed_files;
    }
  }
  losses.written_files = std::max(losses.written_files, losses.changed_files);
  return losses;
}

int Disk::Wipe(int node) {
  const fs::path folder = FolderOf(node);
  int erased = EraseWritten(node, kDiskRoot);
  for (const auto& [path, info] : ListBelow(folder)) {
    if (S_ISREG(info.st_mode)) ++erased;
  }
  fs::remove_all(folder);
  fs::create_directories(folder);
  ForgetErased(node);
  return erased;
}

void Disk::EvictFailedPages(int node) {
  for (const auto& [inode, file] : files_) {
    if (!file->data.has_failed_pages() || !file->openers.contains(node)) {
      continue;
    }
    if (const Fd open = OpenByInode(*file); open.valid()) {
      file->data.EvictFailedPages(open);
    }
  }
}

}  // namespace harness::supervisor
