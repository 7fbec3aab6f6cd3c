// Crashes of a real folder, as copies of its files.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>

namespace harness::node_sim {

struct FileImage {
  bool is_directory = false;
  uint64_t size = 0;
  std::map<uint64_t, std::string> pages = {};  // By offset, without holes.
};
// By path within the folder.
using FolderImage = std::map<std::filesystem::path, FileImage>;

// All of these throw if a system call fails.

// Returns what a killed process would leave.
FolderImage ReadImage(const std::filesystem::path& folder);
// Replaces the contents of `folder`.
void WriteImage(const std::filesystem::path& folder, const FolderImage& image);
// Syncs all files, and returns them.
FolderImage SyncImage(const std::filesystem::path& folder);
// Returns what a power cut would leave: each page that the kernel reports as
// dirty has its bytes from `synced`. Names and lengths survive.
// REQUIRES: ReportsDirtyPages, and no page was synced and then written again.
FolderImage ReadCleanImage(const std::filesystem::path& folder,
                           const FolderImage& synced);
// True if cachestat(2) tells synced pages from others in this folder.
bool ReportsDirtyPages(const std::filesystem::path& folder);

}  // namespace harness::node_sim
