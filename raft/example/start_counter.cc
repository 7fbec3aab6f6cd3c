// Counts how often it was started: one node whose log is on a disk.
//
//   start_counter DIRECTORY
//
// It needs the library and its disk (@raftproof//raft:durable, or
// raftproof-durable).
#include <filesystem>
#include <iostream>
#include <span>
#include <string>
#include <utility>

#include "raft/core/config.h"
#include "raft/driver.h"
#include "raft/durable/disk_storage/disk_storage.h"
#include "raft/durable/disk_storage/start_disk.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/raw_node.h"
#include "raft/types.h"

namespace {

// The state machine is a number. Where value() is called an error would throw.
class Counter : public raft::Effects {
 public:
  explicit Counter(raft::durable::DiskStorage& disk)
      : disk_(disk),
        driver_(raft::RawNode::Create(raft::Config::Recommended(1), disk)
                    .value()) {}

  raft::Result<void> Write(const raft::SnapshotPtr& snapshot,
                           std::span<const raft::Entry> entries,
                           const raft::HardState* hard_state,
                           bool waits) override {
    const auto written = disk_.Write(snapshot, entries, hard_state, waits);
    // Driver::Run takes what was written for durable.
    return written && waits ? disk_.Sync() : written;
  }
  void Apply(const raft::Entry& entry) override {
    if (entry.data.view() == "started") ++count_;
  }
  void Send(raft::Message&&) override {}  // There is nobody else.
  bool Accepts(const raft::Entry&, const raft::ConfChangeV2&) override {
    return true;
  }
  void ChangeFailed(const raft::Entry&, const raft::Error&) override {}
  void Install(const raft::Snapshot&) override {}
  void Read(const raft::Payload&) override {}

  // Counts one more, and returns how many there are.
  int Count() {
    if (disk_.LastIndex() == 0) {
      const raft::Peer self[] = {{1}};
      driver_.node().Bootstrap(self).value();
    }
    driver_.Run(*this);  // Applies what was there, too.
    driver_.node().Campaign().value();
    driver_.Run(*this);
    driver_.node().Propose(raft::Payload("started")).value();
    driver_.Run(*this);
    return count_;
  }

 private:
  raft::durable::DiskStorage& disk_;
  raft::Driver driver_;
  int count_ = 0;
};

}  // namespace

int main(int argc, char** argv) {
  if (argc != 2) {
    std::cerr << "usage: start_counter DIRECTORY\n";
    return 2;
  }
  std::filesystem::create_directories(argv[1]);
  raft::durable::PosixFileSystem files;
  raft::durable::DiskOptions options;
  options.log_directory = std::string(argv[1]) + "/log";
  options.snapshot_directory = std::string(argv[1]) + "/snapshots";
  auto disk = raft::durable::StartDisk(files, options);
  if (!disk) {
    std::cerr << "start_counter: " << disk.error().Text() << '\n';
    return 2;
  }
  std::cout << "started " << Counter(disk->storage).Count() << " times\n";
  return disk->storage.Close() && std::cout.flush() ? 0 : 1;
}
