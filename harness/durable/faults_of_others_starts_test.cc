// What went wrong when the logs of others were opened again: rows of the table
// in the specification's section 6, in its order, with where each was seen.
// Those before them are in faults_of_others_test.cc.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
// After gtest, which it builds on.
#include <rapidcheck/gtest.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <vector>

#include "harness/durable/trial_disk.h"
#include "harness/durable/trial_node.h"
#include "raft/base/error.h"
#include "raft/durable/disk_storage/disk_storage.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/storage/memory_storage.h"
#include "raft/types.h"

namespace harness {
namespace {

using raft::HardState;
using raft::Index;
using raft::Term;
using raft::durable::DiskStorage;
using ::testing::HasSubstr;

// qdrant 2508.
RC_GTEST_PROP(FaultsOfOthers, OverwritesAnywhereCompactionsAndStartsInAnyOrder,
              ()) {
  raft::durable::DiskOptions options = TrialDisk::Options();
  options.log.segment_bytes = *rc::gen::inRange<uint64_t>(300, 3000);
  TrialDisk disk(options);
  raft::MemoryStorage plain;
  Term term = 1;
  for (int i = 0; i < 40; ++i) {
    const Index commit = plain.hard_state().commit;
    const Index last = plain.LastIndex();
    switch (*rc::gen::inRange(0, 8)) {
      case 0: {
        const Index index = *rc::gen::inRange(commit, last + 1);
        if (index <= plain.snapshot_index()) break;
        RC_ASSERT(disk.Compact(index).has_value());
        plain.SetHardState(disk.storage().hard_state());
        (void)plain.CreateSnapshot(index, {}, {});
        (void)plain.Compact(index);
        break;
      }
      case 1:
        disk.Stop();
        RC_ASSERT(disk.Start() == "");
        break;
      case 2:
        disk.Kill();
        RC_ASSERT(disk.Start() == "");
        break;
      default: {
        const Index first = *rc::gen::inRange(commit + 1, last + 2);
        const Index end = first + *rc::gen::inRange<Index>(0, 4);
        if (first <= last) ++term;
        RC_ASSERT(disk.Write(first, end, term).has_value());
        for (Index at = first; at <= end; ++at) {
          plain.Append(std::vector{TrialDisk::EntryAt(at, term)});
        }
        plain.SetHardState(disk.storage().hard_state());
      }
    }
    RC_ASSERT(disk.storage().LastIndex() == plain.LastIndex());
    RC_ASSERT(disk.storage().hard_state() == plain.hard_state());
    for (Index at = plain.FirstIndex(); at <= plain.LastIndex(); ++at) {
      RC_ASSERT(*disk.storage().TermAt(at) == *plain.TermAt(at));
    }
    RC_ASSERT(disk.ShowsWhatWasWritten());
  }
}

// unistore 567.
TEST(FaultsOfOthers, AnyChangedBitOfAMiddleSegmentIsRefusedAndNeverTheEnd) {
  raft::durable::DiskOptions options = TrialDisk::Options();
  options.log.segment_bytes = 500;
  TrialDisk disk(options);
  ASSERT_TRUE(disk.Save(1, 8, 1));
  disk.Kill();
  std::vector<std::string> middle = disk.Segments();
  ASSERT_GT(middle.size(), 2);
  middle.pop_back();
  middle.erase(middle.begin());
  for (const std::string& path : middle) {
    const size_t size = disk.files().Bytes(path).size();
    for (size_t bit = 0; bit < size * 8; ++bit) {
      TrialDisk damaged(disk);
      damaged.files().FlipBit(path, bit / 8, static_cast<int>(bit % 8));
      ASSERT_THAT(damaged.Start(), HasSubstr(path + " is damaged at")) << bit;
    }
  }
}

// nats-server 7620, 7587.
TEST(FaultsOfOthers, ANodeWhoseLogOrSnapshotIsGoneDoesNotStart) {
  enum Segment { kNone, kFirst, kLast };
  constexpr Index kRefused = 0;
  const struct {
    size_t kept;            // Snapshots, of which the newest ends at 10.
    bool snapshot;          // That one is gone,
    Segment segment;        // and this segment.
    Index first;            // That it shows, or kRefused.
  } cases[] = {{2, true, kNone, 6},         {2, false, kFirst, 11},
               {2, true, kFirst, kRefused}, {2, false, kLast, kRefused},
               {2, true, kLast, kRefused},  {1, true, kNone, kRefused},
               {1, false, kFirst, kRefused}, {1, false, kLast, kRefused}};
  for (const auto& gone : cases) {
    SCOPED_TRACE(&gone - cases);
    raft::durable::DiskOptions options = TrialDisk::Options();
    options.snapshots_kept = gone.kept;
    TrialDisk disk(options);
    ASSERT_TRUE(disk.Save(1, 12, 1, 1600));
    ASSERT_TRUE(disk.Compact(5) && disk.Compact(10));
    const HardState state = disk.storage().hard_state();
    disk.Stop();
    const std::vector<std::string> segments = disk.Segments();
    const std::string snapshot = options.snapshot_directory +
                                 "/0000000000000001-000000000000000a.snap";
    if (gone.snapshot) {
      ASSERT_TRUE(disk.files().Remove(snapshot));
    }
    if (gone.segment != kNone) {
      ASSERT_TRUE(disk.files().Remove(gone.segment == kFirst
                                          ? segments.front()
                                          : segments.back()));
    }
    const std::string refusal = disk.Start();
    if (gone.first == kRefused) {
      EXPECT_THAT(refusal, HasSubstr("missing"));
      continue;
    }
    ASSERT_EQ(refusal, "");
    EXPECT_EQ(disk.storage().FirstIndex(), gone.first);
    EXPECT_EQ(disk.storage().LastIndex(), 12);
    EXPECT_EQ(disk.storage().hard_state(), state);
    EXPECT_TRUE(disk.ShowsWhatWasWritten());
  }
}

// camunda 19290, nats-server 5427. The entries push the states over the edges
// of sectors, as far as a frame can begin before one.
TEST(FaultsOfOthers, TermAndVoteAreReadBackAsOneWholeAndNeverOlderThanSynced) {
  const std::vector<HardState> states = {{5, 1, 0}, {6, 2, 0}, {300, 3, 0}};
  for (size_t size = 200; size < 200 + 512; size += 8) {
    TrialDisk disk;
    ASSERT_TRUE(disk.storage().Write(nullptr, {}, &states[0]));
    ASSERT_TRUE(disk.storage().Sync());
    const auto write = [&](TrialDisk& tried) {
      raft::Result<void> done;
      for (Index i = 1; i <= 2; ++i) {
        const std::vector entries = {
            TrialDisk::EntryAt(i, states[i].term, size)};
        if (done) done = tried.storage().Write(nullptr, entries, &states[i]);
      }
      return done ? tried.storage().Sync() : done;
    };
    ForEachCrashOf(disk, write, [&](TrialDisk& left, bool done) {
      ASSERT_EQ(left.Start(), "");
      const auto found =
          std::ranges::find(states, left.storage().hard_state());
      ASSERT_NE(found, states.end()) << size;
      const auto number = static_cast<Index>(found - states.begin());
      EXPECT_TRUE(!done || number == 2) << size;
      EXPECT_GE(left.storage().LastIndex(), number) << "its entries are there";
    });
  }
}

// etcd 10219, 11888.
TEST(FaultsOfOthers, ANodeStartsUnaidedAfterACrashAtAnyStep) {
  TrialDisk disk;
  ASSERT_TRUE(disk.Save(1, 5, 1));
  ASSERT_TRUE(disk.Compact(2));
  const std::vector<DiskAction> actions = {
      [](TrialDisk& tried) { return tried.Save(6, 7, 2, 600); },
      [](TrialDisk& tried) {
        const auto done = tried.Write(6, 9, 2);
        return done ? tried.Commit(9) : done;
      },
      [](TrialDisk& tried) { return tried.Install(20, 3); },
      [](TrialDisk& tried) { return tried.Install(4, 3); }};
  for (const DiskAction& action : actions) {
    ForEachCrashOf(disk, action, [](TrialDisk& left, bool /*done*/) {
      ASSERT_EQ(left.Start(), "");
      EXPECT_LE(left.storage().hard_state().commit,
                left.storage().LastIndex());
      TrialNode node(1, left);
      node.node().Campaign();
      node.Run();
      EXPECT_FALSE(node.halted());
      EXPECT_FALSE(node.TakeSent().empty());
    });
  }
}

// pebble 4919, etcd 2616. On the machine's file system: it has the locks.
TEST(FaultsOfOthers, ALockRefusesASecondNodeAndDoesNotOutliveItsOwner) {
  const char* const root = std::getenv("TEST_TMPDIR");
  ASSERT_NE(root, nullptr);
  raft::durable::DiskOptions options = TrialDisk::Options();
  options.log_directory = std::string(root) + "/locked-wal";
  options.snapshot_directory = std::string(root) + "/locked-snap";
  int ready[2];
  ASSERT_EQ(::pipe(ready), 0);
  const pid_t owner = ::fork();
  if (owner == 0) {
    raft::durable::PosixFileSystem files;
    const auto made = DiskStorage::Create(files, options, {});
    if (!made || ::write(ready[1], "x", 1) != 1) ::_exit(1);
    while (true) ::pause();
  }
  char byte = 0;
  ::close(ready[1]);
  ASSERT_EQ(::read(ready[0], &byte, 1), 1);
  ::close(ready[0]);
  raft::durable::PosixFileSystem files;
  const auto second = DiskStorage::Open(files, options);
  EXPECT_FALSE(second);
  if (!second) {
    EXPECT_THAT(second.error().detail, HasSubstr("is locked"));
  }
  ASSERT_EQ(::kill(owner, SIGKILL), 0);
  ASSERT_EQ(::waitpid(owner, nullptr, 0), owner);
  for (int i = 0; i < 2; ++i) {
    auto opened = DiskStorage::Open(files, options);
    ASSERT_TRUE(opened) << opened.error().detail;
    raft::durable::PosixFileSystem others;
    EXPECT_FALSE(DiskStorage::Open(others, options)) << "in the same process";
    EXPECT_TRUE(opened->storage.Close());
  }
}

}  // namespace
}  // namespace harness
