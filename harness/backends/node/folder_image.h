// Crashes of a real folder, as copies of its files.
#pragma once

#include <unistd.h>

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace harness::node_sim {

inline constexpr uint32_t kPageBytes = 4096;

class OwnedFd {
 public:
  explicit OwnedFd(int fd) : fd_(fd) {}
  // It keeps the errno of a failed open.
  ~OwnedFd() {
    if (fd_ >= 0) close(fd_);
  }
  OwnedFd(const OwnedFd&) = delete;
  int get() const { return fd_; }

 private:
  const int fd_;
};

struct FileImage {
  bool is_directory = false;
  uint64_t size = 0;
  std::map<uint64_t, std::string> pages = {};  // By offset, without holes.
  std::string link = {};                       // The target of a symbolic link.
  uint64_t identity = 0;                       // It stays with a renamed file.
  std::vector<uint64_t> unwritten =
      {};  // The pages that never reached the disk.
};
// By path within the folder.
using FolderImage = std::map<std::filesystem::path, FileImage>;

bool IsDirtyPage(int file, uint64_t at);
// True if the page at this offset is dirty and has no data on the disk yet.
bool WasNeverWritten(int file, uint64_t at);
// Makes `image` what a power cut would leave: each unwritten page has its bytes
// from `earlier`, or zeros. Other dirty pages survive, because nothing shows
// which of their versions was synced.
void LoseUnwrittenPages(FolderImage& image, const FolderImage& earlier);

// All of these throw if a system call fails.

// Replaces the contents of `folder`.
void WriteImage(const std::filesystem::path& folder, const FolderImage& image);
// True if cachestat(2) tells synced pages from others in this folder.
bool ReportsDirtyPages(const std::filesystem::path& folder);

// True if WasNeverWritten works in this folder.
bool ReportsUnwrittenPages(const std::filesystem::path& folder);

// The message for a temporary folder in which `works`, one of the last two
// functions, is false. It names another folder if there is one, and the field
// of `options` that waives the check. Does not throw.
std::string WhyNoPowerCuts(bool (*works)(const std::filesystem::path&),
                           std::string_view options);

}  // namespace harness::node_sim
