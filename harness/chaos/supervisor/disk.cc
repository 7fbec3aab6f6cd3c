#include "harness/chaos/supervisor/disk.h"

#include <fcntl.h>

#include <filesystem>
#include <vector>

#include "harness/chaos/supervisor/sandbox.h"
#include "harness/chaos/supervisor/wire.h"

namespace harness::supervisor {
namespace {

namespace fs = std::filesystem;

std::vector<fs::path> FilesBelow(const std::string& folder) {
  std::vector<fs::path> files;
  for (const auto& entry : fs::recursive_directory_iterator(folder)) {
    if (fs::is_regular_file(entry.symlink_status())) files.push_back(entry);
  }
  return files;
}

}  // namespace

Disk::Disk() {
  struct stat info{};
  stat(kDataFolder, &info);
  device_ = info.st_dev;
}

Disk::Contents Disk::Read(const Fd& file) {
  struct stat info{};
  if (fstat(file.get(), &info) != 0) Abort("cannot open a node's file");
  Contents contents{info.st_ino, ++sequence_, info.st_size, {}};
  off_t end = 0;
  for (off_t at = 0; (at = lseek(file.get(), end, SEEK_DATA)) >= 0;) {
    end = lseek(file.get(), at, SEEK_HOLE);
    std::string& bytes = contents.extents[at];
    bytes.resize(end - at);
    if (pread(file.get(), bytes.data(), bytes.size(), at) != end - at) {
      Abort("cannot read a node's file");
    }
  }
  return contents;
}

void Disk::Commit(Contents contents) {
  Contents& durable = durable_[contents.inode];
  if (contents.sequence > durable.sequence) durable = std::move(contents);
}

void Disk::SyncAll(const std::string& folder) {
  for (const fs::path& path : FilesBelow(folder)) {
    Commit(Read(Fd(open(path.c_str(), O_RDONLY | O_CLOEXEC))));
  }
}

int Disk::LoseUnsynced(const std::string& folder) {
  int changed = 0;
  for (const fs::path& path : FilesBelow(folder)) {
    const Fd file(open(path.c_str(), O_RDWR | O_CLOEXEC));
    const Contents current = Read(file);
    const Contents& durable = durable_[current.inode];
    if (current == durable) continue;
    ++changed;
    bool restored = ftruncate(file.get(), 0) == 0 &&
                    ftruncate(file.get(), durable.size) == 0;
    for (const auto& [at, bytes] : durable.extents) {
      restored &= pwrite(file.get(), bytes.data(), bytes.size(), at) ==
                  std::ssize(bytes);
    }
    if (!restored) Abort("cannot restore " + path.string());
  }
  return changed;
}

void Disk::Wipe(const std::string& folder) {
  fs::remove_all(folder);
  fs::create_directory(folder);
}

Nanos Disk::LastWrite(ino_t inode) const {
  const auto found = written_.find(inode);
  return found == written_.end() ? kEpoch : found->second;
}

}  // namespace harness::supervisor
