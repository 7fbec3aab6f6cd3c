#include "harness/node_sim/folder_report.h"

#include <fmt/format.h>

#include <filesystem>
#include <system_error>

#include "harness/backends/node/image_tally.h"
#include "harness/backends/node/workload_files.h"

namespace harness {

void ReportOnRealFolders(const std::string& out) {
  const node_sim::ImageTally tally = node_sim::TakeImageTally();
  if (tally.images == 0) return;
  fmt::print(stderr,
             "Crash images: {}, of which {} were discarded because the folder "
             "kept changing.\n",
             tally.images, tally.discarded);
  try {
    fmt::print(
        stderr, "Not checked in real folders: I/O errors, and {}.\n",
        node_sim::CanCutPowerInRealFolders()
            ? "power cuts, except for the loss of new pages after FlushState"
            : "power cuts, which need Linux 6.5 and a $TMPDIR on a file system "
              "like ext4");
    for (const auto& [key, image] : tally.failing) {
      const std::string folder = fmt::format("{}/{}.image", out, key);
      std::filesystem::create_directories(folder);
      node_sim::WriteImage(folder, image);
      fmt::print(stderr, "  the failing crash image: {}\n", folder);
    }
  } catch (const std::system_error& error) {
    fmt::print(stderr, "  cannot keep a crash image: {}\n", error.what());
  }
}

}  // namespace harness
