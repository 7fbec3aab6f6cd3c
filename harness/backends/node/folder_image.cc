#include "harness/backends/node/folder_image.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/fiemap.h>
#include <linux/fs.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <system_error>
#include <utility>

namespace harness::node_sim {
namespace {

namespace fs = std::filesystem;

constexpr int kCachestat = 451;  // Headers before Linux 6.5 lack this number.

class PagedFile {
 public:
  PagedFile(fs::path path, int flags)
      : path_(std::move(path)),
        fd_(open(path_.c_str(), flags | O_CLOEXEC, 0600)) {
    Require(fd_ >= 0);
  }
  ~PagedFile() { close(fd_); }
  PagedFile(const PagedFile&) = delete;

  void Write(const FileImage& image) const {
    for (const auto& [at, page] : image.pages) {
      Require(pwrite(fd_, page.data(), page.size(), static_cast<off_t>(at)) ==
              std::ssize(page));
    }
    // ext4 writes a file back at its close if it was ever truncated to 0.
    if (fs::file_size(path_) != image.size) fs::resize_file(path_, image.size);
  }
  void Sync() const { Require(fdatasync(fd_) == 0); }
  bool IsDirty(uint64_t at) const { return IsDirtyPage(fd_, at); }
  int fd() const { return fd_; }

 private:
  void Require(bool succeeded) const {
    if (succeeded) return;
    throw std::system_error(errno, std::generic_category(), path_.string());
  }

  const fs::path path_;
  const int fd_;
};

}  // namespace

bool IsDirtyPage(int file, uint64_t at) {
  const std::array<uint64_t, 2> range = {at, kPageBytes};
  std::array<uint64_t, 5> counts = {};  // Cached pages, dirty pages, others.
  return syscall(kCachestat, file, range.data(), counts.data(), 0) == 0 &&
         counts[1] > 0;
}

void WriteImage(const fs::path& folder, const FolderImage& image) {
  for (const auto& old : fs::directory_iterator(folder)) fs::remove_all(old);
  for (const auto& [path, file] : image) {
    if (file.is_directory) {
      fs::create_directory(folder / path);
    } else if (!file.link.empty()) {
      fs::create_symlink(file.link, folder / path);
    } else {
      PagedFile(folder / path, O_WRONLY | O_CREAT).Write(file);
    }
  }
}

bool ReportsDirtyPages(const fs::path& folder) {
  const fs::path path = folder / "dirty-page-probe";
  const PagedFile probe(path, O_WRONLY | O_CREAT);
  bool works = false;
  // The kernel may write the page back by itself at any time.
  for (int attempt = 0; attempt < 3 && !works; ++attempt) {
    probe.Write({.size = 1, .pages = {{0, "x"}}});
    const bool dirty = probe.IsDirty(0);
    probe.Sync();
    works = dirty && !probe.IsDirty(0);
  }
  fs::remove(path);
  return works;
}

bool WasNeverWritten(int file, uint64_t at) {
  if (!IsDirtyPage(file, at)) return false;
  fiemap request = {};
  request.fm_start = at;
  request.fm_length = kPageBytes;
  request.fm_extent_count = 1;
  fiemap_extent extent = {};
  alignas(fiemap) std::array<char, sizeof request + sizeof extent> both = {};
  std::memcpy(both.data(), &request, sizeof request);
  if (ioctl(file, FS_IOC_FIEMAP, both.data()) != 0) return false;
  std::memcpy(&extent, both.data() + sizeof request, sizeof extent);
  constexpr auto kNotOnDisk =
      uint32_t{FIEMAP_EXTENT_DELALLOC} | uint32_t{FIEMAP_EXTENT_UNWRITTEN};
  return (extent.fe_flags & kNotOnDisk) != 0;
}

void LoseUnwrittenPages(FolderImage& image, const FolderImage& earlier) {
  for (auto& [path, file] : image) {
    const auto old =
        std::ranges::find(earlier, file.identity,
                          [](const auto& one) { return one.second.identity; });
    for (const uint64_t at : file.unwritten) {
      const bool known = old != earlier.end() && old->second.pages.contains(at);
      file.pages[at] = known ? old->second.pages.at(at) : "";
    }
  }
}

// A file system that copies on write reports an overwritten page as new.
bool ReportsUnwrittenPages(const fs::path& folder) {
  const fs::path path = folder / "new-page-probe";
  const PagedFile probe(path, O_WRONLY | O_CREAT);
  bool works = false;
  for (uint64_t page = 0; page < 3 && !works; ++page) {
    const uint64_t at = page * kPageBytes;
    const FileImage one = {.size = at + 1, .pages = {{at, "x"}}};
    probe.Write(one);
    const bool is_new = WasNeverWritten(probe.fd(), at);
    probe.Sync();
    probe.Write(one);
    works = is_new && !WasNeverWritten(probe.fd(), at);
  }
  fs::remove(path);
  return works;
}

std::string WhyNoPowerCuts(bool (*works)(const fs::path&),
                           std::string_view options) {
  // NOLINTBEGIN(concurrency-mt-unsafe): no thread changes the environment.
  const bool is_test = std::getenv("TEST_TMPDIR") != nullptr;
  const char* const home = std::getenv("HOME");
  // NOLINTEND(concurrency-mt-unsafe)
  std::string remedy =
      "Use Linux 6.5 or later, with $TMPDIR on a file system like ext4";
  for (const char* const parent : {"/var/tmp", "/tmp", home, "."}) {
    std::string probe =
        fmt::format("{}/raftproof-XXXXXX", parent ? parent : ".");
    if (mkdtemp(probe.data()) == nullptr) continue;
    std::error_code ignored;
    try {
      if (works(probe)) {
        const std::string folder = fs::canonical(probe).parent_path();
        remedy = is_test ? fmt::format(
                               "Set TEST_TMPDIR={0}, or pass "
                               "--test_tmpdir={0} to Bazel",
                               folder)
                         : "Set TMPDIR=" + folder;
      }
    } catch (const std::system_error&) {  // NOLINT(bugprone-empty-catch): try
                                          // the next.
    }
    fs::remove_all(probe, ignored);
    if (remedy.starts_with("Set")) break;
  }
  return fmt::format(
      "no power cut was checked, because the temporary folder does not show "
      "which pages are synced. {}. {}::may_skip_power_cuts waives the check",
      remedy, options);
}

}  // namespace harness::node_sim
