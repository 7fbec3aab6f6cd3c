#include "harness/backends/node/folder_dump.h"

#include <dirent.h>
#include <fcntl.h>
#include <linux/fs.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <system_error>

namespace harness::node_sim {
namespace {

using RecordHead = std::array<uint64_t, 3>;  // Its kind, number and length.

// Holds -1 if another thread has removed the file.
OwnedFd OpenUnlessRemoved(const std::filesystem::path& path) {
  const int file = open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (file < 0 && errno != ENOENT)
    throw std::system_error(errno, std::generic_category(), path.string());
  return OwnedFd(file);
}

}  // namespace

FolderDump::~FolderDump() {
  if (bytes_ != nullptr) munmap(bytes_, capacity_);
}

bool FolderDump::Put(Kind kind, uint64_t number, std::string_view bytes) {
  const RecordHead head = {std::to_underlying(kind), number, bytes.size()};
  const size_t end = size_ + sizeof head + bytes.size();
  if (end > capacity_) {
    const size_t wanted = std::max(2 * capacity_, size_t{1} << 20U);
    // Sanitizers do not follow mremap.
    void* const room = mmap(nullptr, wanted, PROT_READ | PROT_WRITE,
                            MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    if (room == MAP_FAILED) return false;
    if (bytes_ != nullptr) {
      std::memcpy(room, bytes_, size_);
      munmap(bytes_, capacity_);
    }
    bytes_ = static_cast<char*>(room);
    capacity_ = wanted;
  }
  std::memcpy(bytes_ + size_, head.data(), sizeof head);
  bytes.copy(bytes_ + size_ + sizeof head, bytes.size());
  size_ = end;
  return true;
}

bool FolderDump::ReadPages(int file, uint64_t size) {
  for (uint64_t at = 0; at < size; at += kPageBytes) {
    const off_t data = lseek(file, static_cast<off_t>(at), SEEK_DATA);
    if (data < 0) return errno == ENXIO;
    at = static_cast<uint64_t>(data) / kPageBytes * kPageBytes;
    const ssize_t length =
        pread(file, page_.data(), page_.size(), static_cast<off_t>(at));
    if (length < 0 ||
        !Put(Kind::kPage, at, {page_.data(), static_cast<size_t>(length)}))
      return false;
    if (options_.finds_unwritten && WasNeverWritten(file, at) &&
        !Put(Kind::kUnwritten, at))
      return false;
  }
  return true;
}

bool FolderDump::ReadEntry(size_t length) {
  const std::string_view name =
      std::string_view(path_.data(), length).substr(folder_.size() + 1);
  struct stat status = {};
  if (lstat(path_.data(), &status) != 0) return false;
  if (S_ISDIR(status.st_mode))
    return Put(Kind::kDirectory, 0, name) && ReadDirectory(length);
  if (S_ISLNK(status.st_mode)) {
    const ssize_t target = readlink(path_.data(), page_.data(), page_.size());
    return target > 0 && Put(Kind::kFile, 0, name) &&
           Put(Kind::kLink, 0, {page_.data(), static_cast<size_t>(target)});
  }
  if (!S_ISREG(status.st_mode)) return true;
  const OwnedFd file(open(path_.data(), O_RDONLY | O_CLOEXEC));
  const auto size = static_cast<uint64_t>(status.st_size);
  if (file.get() < 0 || !Put(Kind::kFile, size, name)) return false;
  uint64_t generation = 0;  // A new file may get the inode of a removed one.
  if (options_.finds_unwritten)
    ioctl(file.get(), FS_IOC_GETVERSION, &generation);
  return Put(Kind::kIdentity, status.st_ino ^ (generation << 32U)) &&
         ReadPages(file.get(), size);
}

bool FolderDump::ReadDirectory(size_t length) {
  if (options_.on_directory != nullptr) options_.on_directory(path_.data());
  const OwnedFd directory(open(path_.data(), O_DIRECTORY | O_CLOEXEC));
  if (directory.get() < 0) return false;
  alignas(dirent64) std::array<char, 2048> entries = {};
  ssize_t size = 0;
  while ((size = getdents64(directory.get(), entries.data(), entries.size())) >
         0) {
    uint16_t step = 0;
    for (const char* at = entries.data(); at < entries.data() + size;
         at += step) {
      std::memcpy(&step, at + offsetof(dirent64, d_reclen), sizeof step);
      const std::string_view name = at + offsetof(dirent64, d_name);
      if (name == "." || name == "..") continue;
      const size_t end = length + 1 + name.size();
      errno = ENAMETOOLONG;
      if (end >= path_.size()) return false;
      path_[length] = '/';
      name.copy(&path_[length + 1], name.size());
      path_[end] = '\0';
      if (!ReadEntry(end)) return false;
    }
  }
  return size == 0;
}

FolderDump::Outcome FolderDump::Append() {
  constexpr int kAttempts = 20;
  const auto read = [this] {
    path_[folder_.copy(path_.data(), path_.size() - 1)] = '\0';
    return ReadDirectory(folder_.size());
  };
  const size_t begin = size_;
  for (int attempt = 0; attempt < kAttempts; ++attempt) {
    bool whole = read();
    const size_t middle = size_;
    whole = whole && read();
    const bool same = whole && std::equal(bytes_ + begin, bytes_ + middle,
                                          bytes_ + middle, bytes_ + size_);
    size_ = same ? middle : begin;
    if (same) return Outcome::kCopied;
    if (!whole && errno != ENOENT) return Outcome::kFailed;
  }
  return Outcome::kDisturbed;
}

FolderImage FolderDump::Parse(size_t begin, size_t end) const {
  FolderImage image;
  auto file = image.end();
  while (begin < end) {
    RecordHead head = {};
    std::memcpy(head.data(), bytes_ + begin, sizeof head);
    const auto [kind, number, length] = head;
    const std::string_view bytes(bytes_ + begin + sizeof head, length);
    begin += sizeof head + length;
    switch (static_cast<Kind>(kind)) {
      case Kind::kDirectory:
        image[bytes].is_directory = true;
        break;
      case Kind::kFile:
        file = image.emplace(bytes, FileImage{.size = number}).first;
        break;
      case Kind::kLink:
        file->second.link = bytes;
        break;
      case Kind::kIdentity:
        file->second.identity = number;
        break;
      case Kind::kPage:
        file->second.pages[number] = bytes;
        break;
      case Kind::kUnwritten:
        file->second.unwritten.push_back(number);
        break;
    }
  }
  return image;
}

std::optional<FolderImage> TryToCopy(const std::string& folder,
                                     const FolderDump::Options& options) {
  FolderDump dump(folder, options);
  const FolderDump::Outcome outcome = dump.Append();
  if (outcome == FolderDump::Outcome::kFailed)
    throw std::system_error(errno, std::generic_category(),
                            "cannot copy " + folder);
  if (outcome == FolderDump::Outcome::kDisturbed) return std::nullopt;
  return dump.Parse(0, dump.size());
}

FolderImage ReadImage(const std::filesystem::path& folder) {
  constexpr int kAttempts = 100;
  for (int attempt = 0; attempt < kAttempts; ++attempt) {
    if (auto image = TryToCopy(folder)) return *std::move(image);
  }
  throw std::system_error(
      EAGAIN, std::generic_category(),
      "the harness cannot copy " + folder.string() + ", which keeps changing");
}

FolderImage SyncImage(const std::filesystem::path& folder) {
  FolderImage image = ReadImage(folder);
  for (const auto& [path, file] : image) {
    const OwnedFd real = OpenUnlessRemoved(folder / path);
    if (real.get() >= 0 && fdatasync(real.get()) != 0)
      throw std::system_error(errno, std::generic_category(), path.string());
  }
  return image;
}

FolderImage ReadCleanImage(const std::filesystem::path& folder,
                           const FolderImage& synced) {
  FolderImage image = ReadImage(folder);
  for (auto& [path, file] : image) {
    const OwnedFd real = OpenUnlessRemoved(folder / path);
    if (real.get() < 0) continue;
    const auto old = synced.find(path);
    for (auto& [at, page] : file.pages) {
      if (!IsDirtyPage(real.get(), at)) continue;
      const bool known = old != synced.end() && old->second.pages.contains(at);
      page = known ? old->second.pages.at(at) : "";
    }
  }
  return image;
}

}  // namespace harness::node_sim
