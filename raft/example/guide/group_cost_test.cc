// Measures what an empty group costs, for docs/size-limits.md.
#include <gtest/gtest.h>
#include <sys/stat.h>

#include <filesystem>
#include <iostream>
#include <iterator>
#include <memory>
#include <string>

#include "raft/cluster/node/disk_log.h"
#include "raft/cluster/node/node.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/transport/exchange.h"

namespace guide {
namespace {

namespace fs = std::filesystem;

class Group : private raft::StateMachine {
 public:
  Group(const std::string& name, raft::durable::DiskOptions disk)
      : folder_(fs::path(testing::TempDir()) / name) {
    fs::create_directory(folder_);
    disk.log_directory = folder_ / "log";
    disk.snapshot_directory = folder_ / "snapshots";
    raft::NodeOptions options;
    options.config = raft::Config::Recommended(1);
    options.founders = {{1, {}}};
    auto log = raft::DiskLog::Open(
        disk, [] { return std::make_unique<raft::durable::PosixFileSystem>(); },
        options.founders);
    node_ = raft::Node::Start(options, std::move(log).value(), line_, *this)
                .value();
  }

  // Stops the node, and removes its files.
  int64_t TakeDiskBytes() {
    node_.reset();
    int64_t bytes = 0;
    for (const auto& file : fs::recursive_directory_iterator(folder_)) {
      struct stat status = {};
      EXPECT_EQ(stat(file.path().c_str(), &status), 0);
      bytes += status.st_blocks * 512;
    }
    fs::remove_all(folder_);
    std::cout << folder_.filename() << ": " << bytes << " bytes of disk\n";
    return bytes;
  }

 private:
  raft::Result<std::string> Apply(const raft::Entry&) override { return ""; }
  raft::Result<std::string> Changed(const raft::Entry&,
                                    const raft::MembershipChange&) override {
    return "";
  }
  std::string Query(std::string_view) override { return ""; }
  Picture TakePicture() override {
    return [] { return std::string(); };
  }
  raft::Result<void> Restore(const raft::Snapshot&) override { return {}; }

  const fs::path folder_;
  raft::Exchange exchange_;
  raft::Exchange::Line line_{exchange_, 1};
  std::unique_ptr<raft::Node> node_;
};

int64_t Threads() {
  return std::distance(fs::directory_iterator("/proc/self/task"), {});
}

TEST(GroupCost, IsWhatTheLimitsState) {
  raft::durable::DiskOptions disk;
  Group standard("default", disk);
  const int64_t threads = Threads();
  disk.log.segment_bytes = 1'000'000;
  disk.reserve_bytes = 0;
  Group small("small", disk);
  EXPECT_EQ(Threads() - threads, 6);
  EXPECT_LT(standard.TakeDiskBytes(), 145'000'000);
  EXPECT_LT(small.TakeDiskBytes(), 1'500'000);
}

}  // namespace
}  // namespace guide
