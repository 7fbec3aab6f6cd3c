#include "harness/world/disk/disk.h"

#include <gtest/gtest.h>
// After gtest, which it builds on.
#include <rapidcheck/gtest.h>

#include <string>
#include <vector>

#include "harness/world/disk/file_disk.h"
#include "harness/world/output.h"
#include "harness/world/setup.h"
#include "raft/base/fingerprint.h"
#include "raft/base/payload.h"
#include "raft/storage/memory_storage.h"
#include "raft/types.h"

namespace harness {
namespace {

using invariants::Event;
using raft::Entry;
using raft::HardState;
using raft::Index;

// A disk with files, and who writes to it in term 1.
class Files {
 public:
  explicit Files(raft::NodeId id = 1) : disk(OnFiles(), id, {}) {
    disk.Open(output);
  }

  static Setup OnFiles() {
    Setup setup;
    setup.drive = static_cast<uint64_t>(Drive::kDisk);
    return setup;
  }

  // Writes one more entry of so many bytes, and a commit index.
  raft::Result<void> Write(size_t bytes) {
    const Index index = disk.storage().LastIndex() + 1;
    const std::vector<Entry> entries = {
        {.term = 1,
         .index = index,
         .data = raft::Payload(std::string(bytes, 'e')),
         .type = {}}};
    const HardState state{.term = 1, .vote = 1, .commit = index - 1};
    return disk.Write(nullptr, entries, &state, /*waits=*/true, output);
  }
  Index Last() const { return disk.storage().LastIndex(); }
  bool Noted(Event event) const {
    return (output.events >> static_cast<int>(event) & 1) != 0;
  }
  uint64_t GetFingerprint() const {
    raft::Fingerprint fingerprint;
    disk.AddTo(fingerprint);
    return fingerprint.Get();
  }

  Output output;
  Disk disk;
};

TEST(Disk, APowerCutTakesAllOrNothingOrAPart) {
  Files files(2);  // Its segments are long enough for all of this.
  ASSERT_TRUE(files.Write(100));
  ASSERT_TRUE(files.disk.Sync(files.output));
  ASSERT_TRUE(files.Write(700));
  ASSERT_TRUE(files.Write(100));
  EXPECT_EQ(files.disk.durable().LastIndex(), 1u);
  EXPECT_EQ(files.disk.unsynced(), 4u);
  std::vector<bool> seen(4, false);
  for (uint64_t keep = 0; keep <= files.disk.ends(); ++keep) {
    Disk copy(files.disk);
    copy.Crash(keep, files.output);
    copy.Open(files.output);
    const Index last = copy.storage().LastIndex();
    ASSERT_GE(last, 1u);
    ASSERT_LE(last, 3u);
    if (keep == 0) {
      EXPECT_EQ(last, 1u);
    }
    if (keep == files.disk.ends()) {
      EXPECT_EQ(last, 3u);
    }
    seen[last] = true;
  }
  EXPECT_TRUE(seen[2]);
  EXPECT_TRUE(files.Noted(Event::kTailCut));
  EXPECT_TRUE(files.Noted(Event::kUnsyncedLost));
}

TEST(Disk, APowerCutMayKeepWhatWasWrittenFirst) {
  Files files(2);
  ASSERT_TRUE(files.Write(100));
  ASSERT_TRUE(files.disk.Sync(files.output));
  ASSERT_TRUE(files.Write(700));
  ASSERT_TRUE(files.Write(300));
  const size_t unsure = files.disk.unsure();
  ASSERT_GT(unsure, 2u);
  Index before = 1;
  for (size_t kept = 0; kept <= unsure; ++kept) {
    Disk copy(files.disk);
    files.output.events = 0;
    copy.Crash(FileDisk::kInOrder + kept, files.output);
    EXPECT_EQ(files.Noted(Event::kUnsyncedLost), kept < unsure);
    copy.Open(files.output);
    EXPECT_GE(copy.storage().LastIndex(), before);
    before = copy.storage().LastIndex();
    if (kept == 0) {
      EXPECT_EQ(before, 1u);
    }
  }
  EXPECT_EQ(before, 3u);
}

TEST(Disk, AKillKeepsAllAndTheNextStartMakesItDurable) {
  Files files;
  ASSERT_TRUE(files.Write(100));
  ASSERT_TRUE(files.disk.Kill());
  EXPECT_GT(files.disk.ends(), 1u);  // The power may still be cut.
  files.disk.Open(files.output);
  EXPECT_TRUE(files.Noted(Event::kKillSurvived));
  EXPECT_EQ(files.Last(), 1u);
  files.disk.Crash(0, files.output);
  files.disk.Open(files.output);
  EXPECT_EQ(files.Last(), 1u);
}

TEST(Disk, AStartMayFailAtAnyCallAndThePowerMayGoThen) {
  Files files;
  ASSERT_TRUE(files.Write(100));
  ASSERT_TRUE(files.disk.Sync(files.output));
  ASSERT_TRUE(files.Write(700));
  files.disk.Crash(1, files.output);
  uint64_t failed = 0;
  for (uint64_t fails = 0; fails < FileDisk::kFailures; ++fails) {
    Disk copy(files.disk);
    if (copy.Open(files.output, fails)) continue;
    ++failed;
    EXPECT_FALSE(copy.failing());
    const uint64_t ends = copy.ends();
    for (uint64_t keep = 0; keep < ends; ++keep) {
      Disk left(copy);
      left.Crash(keep, files.output);
      ASSERT_TRUE(left.Open(files.output));
      EXPECT_GE(left.storage().LastIndex(), 1u);
    }
  }
  EXPECT_GT(failed, FileDisk::kFailures / 4);
}

TEST(Disk, ALogOfEtcdsGoesOn) {
  Files files(3);
  ASSERT_TRUE(files.Write(100));
  ASSERT_TRUE(files.disk.Sync(files.output));
  files.disk.Crash(0, files.output);
  files.disk.Open(files.output);
  EXPECT_EQ(files.Last(), 1u);
}

TEST(Disk, AFullDiskFailsUntilTheNextStart) {
  Files files(2);
  ASSERT_TRUE(files.disk.Fill(50));
  EXPECT_TRUE(files.disk.failing());
  EXPECT_FALSE(files.Write(100));
  EXPECT_TRUE(files.Noted(Event::kDiskFull));
  files.disk.Stop();
  files.disk.Open(files.output);
  EXPECT_FALSE(files.disk.failing());
  EXPECT_EQ(files.Last(), 0u);
  EXPECT_TRUE(files.Write(100));
}

TEST(Disk, TheAbstractOneIsNeitherKilledNorFull) {
  harness::Setup setup;
  setup.drive = static_cast<uint64_t>(Drive::kAsync);
  Disk disk(setup, 1, {});
  EXPECT_FALSE(disk.Kill());
  EXPECT_FALSE(disk.Fill(0));
  EXPECT_FALSE(disk.FailLater(0));
}

// Does something to a disk, by two numbers; true if its process has ended.
bool Ends(Files& files, uint64_t what, uint64_t number) {
  switch (what) {
    case 0:
      files.disk.FailLater(number);
      return false;
    case 1:
      files.disk.Fill(number);
      return false;
    case 2:
      files.disk.Compact(files.disk.durable().LastIndex(), number % 4, {},
                         raft::Payload("image"), files.output);
      return false;
    case 3:
      files.disk.Crash(number, files.output);
      return true;
    case 4:
      return files.disk.Kill();
    case 5:
    case 6:
      if (files.disk.Sync(files.output)) return false;
      break;
    default:
      if (files.Write(number % 900)) return false;
  }
  files.disk.Stop();
  return true;
}

RC_GTEST_PROP(Disk, WhatWasSyncedIsThereAfterEveryStart, ()) {
  Files files(*rc::gen::element<raft::NodeId>(1, 2, 3));
  const auto steps = *rc::gen::container<std::vector<uint64_t>>(
      rc::gen::inRange<uint64_t>(0, 12 * 1024));
  for (const uint64_t step : steps) {
    const Index durable = files.disk.durable().LastIndex();
    if (!Ends(files, step % 12, step / 12)) continue;
    RC_ASSERT(files.disk.durable().LastIndex() >= durable);
    files.disk.Open(files.output);
    RC_ASSERT(files.Last() >= durable);
    RC_ASSERT(files.disk.durable().LastIndex() == files.Last());
  }
}

TEST(Disk, CopiesGoTheirOwnWays) {
  Files files;
  ASSERT_TRUE(files.Write(100));
  Files other;
  const uint64_t before = files.GetFingerprint();
  Disk copy(files.disk);
  ASSERT_TRUE(copy.Sync(other.output));
  EXPECT_EQ(files.GetFingerprint(), before);
  EXPECT_EQ(files.disk.unsynced(), 2u);
  EXPECT_EQ(copy.unsynced(), 0u);
}

}  // namespace
}  // namespace harness
