// A first start is safe without a DiskBirth, and without a log number.
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "harness/durable/trial_disk.h"
#include "harness/world/disk/sim_file_system.h"
#include "raft/base/error.h"
#include "raft/durable/disk_storage/start_disk.h"
#include "raft/durable/wal/read_log.h"
#include "raft/types.h"

namespace harness {
namespace {

constexpr raft::HardState kFounded = {.term = 1, .commit = 3};

// Writes what RawNode::Bootstrap asks for, unless the log has entries. The
// entries span several sectors.
raft::Result<void> Found(TrialDisk& disk) {
  auto started = raft::durable::StartDisk(disk.files(), disk.options());
  if (!started) return std::unexpected(started.error());
  raft::durable::DiskStorage& storage = started->storage;
  std::vector<raft::Entry> entries;
  for (raft::Index index = storage.LastIndex() == 0 ? 1 : 4; index <= 3;
       ++index) {
    entries.push_back({1, index, raft::Payload(std::string(400, 'k')),
                       raft::EntryType::kConfChange});
  }
  raft::Result<void> done;
  if (!entries.empty()) done = storage.Write(nullptr, entries, &kFounded);
  if (done) done = storage.Close();
  storage.Abandon();
  return done;
}

TrialDisk EmptyDisk() {
  SimFileSystem files;
  EXPECT_TRUE(files.MakeDirectory("d") && files.SyncDirectory("."));
  raft::durable::DiskOptions options = TrialDisk::Options();
  options.log.segment_bytes = 4096;
  return {options, files};
}

TEST(FirstStart, ACrashLeavesAllInitialMembersOrNone) {
  int torn = 0;
  ForEachCrashOf(EmptyDisk(), Found, [&](TrialDisk& left, bool /*done*/) {
    const std::string& directory = left.options().log_directory;
    const auto found = raft::wal::ReadLog(left.files(), directory, 0);
    torn +=
        found && found->torn && found->torn->why.contains("initial members");
    ASSERT_TRUE(Found(left));
    const auto log = raft::wal::ReadLog(left.files(), directory, 0);
    ASSERT_TRUE(log) << log.error().Text();
    EXPECT_EQ(log->contents.last_index(), 3U);
    EXPECT_EQ(log->contents.state(), kFounded);
  });
  EXPECT_GT(torn, 0);
}

TEST(FirstStart, EachLogDrawsItsOwnNumber) {
  const auto number = [] {
    TrialDisk disk = EmptyDisk();
    disk.options().log.number = 0;
    EXPECT_TRUE(Found(disk));
    return raft::wal::ReadLog(disk.files(), disk.options().log_directory, 0)
        .value()
        .number;
  };
  EXPECT_NE(number(), number());
}

}  // namespace
}  // namespace harness
