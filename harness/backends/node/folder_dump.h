// FolderDump: copies of a real folder that other threads may be changing.
//
// A copy counts only if a second reading finds the same names and bytes. They
// then all existed at one moment, between the two readings.
#pragma once

#include <array>
#include <climits>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "harness/backends/node/folder_image.h"

namespace harness::node_sim {

class FolderDump {
 public:
  enum class Outcome : uint8_t { kCopied, kDisturbed, kFailed };
  struct Options {
    bool finds_unwritten = false;  // Sets FileImage::unwritten and `identity`.
    // Sees the path of each directory before its entries are read. May be null.
    void (*on_directory)(const char* path) = nullptr;
  };

  FolderDump(std::string folder, const Options& options)
      : folder_(std::move(folder)), options_(options) {}
  ~FolderDump();
  FolderDump(const FolderDump&) = delete;
  FolderDump& operator=(const FolderDump&) = delete;

  // Appends a copy. It makes only system calls, so a signal handler may call
  // it. After kFailed, errno has the reason.
  Outcome Append();
  // The bytes of all copies, and so the position of the next.
  size_t size() const { return size_; }
  // Returns the copy between these positions.
  FolderImage Parse(size_t begin, size_t end) const;

 private:
  enum class Kind : uint8_t {
    kDirectory,
    kFile,
    kLink,
    kIdentity,
    kPage,
    kUnwritten
  };

  bool Put(Kind kind, uint64_t number, std::string_view bytes = {});
  // These read what the first `length` bytes of `path_` name.
  bool ReadDirectory(size_t length);
  bool ReadEntry(size_t length);
  bool ReadPages(int file, uint64_t size);

  const std::string folder_;
  const Options options_;
  std::array<char, PATH_MAX> path_ = {};
  std::array<char, kPageBytes> page_ = {};
  char* bytes_ = nullptr;
  size_t size_ = 0;
  size_t capacity_ = 0;
};

// Returns nothing if the folder kept changing. Throws if a system call fails.
std::optional<FolderImage> TryToCopy(const std::string& folder,
                                     const FolderDump::Options& options = {});

// These also throw if the folder keeps changing.

// Returns what a killed process would leave.
FolderImage ReadImage(const std::filesystem::path& folder);
// Syncs all files, and returns them.
FolderImage SyncImage(const std::filesystem::path& folder);
// Returns what a power cut would leave: each page that the kernel reports as
// dirty has its bytes from `synced`. Names and lengths survive.
// REQUIRES: ReportsDirtyPages, and no page was synced and then written again.
FolderImage ReadCleanImage(const std::filesystem::path& folder,
                           const FolderImage& synced);

}  // namespace harness::node_sim
