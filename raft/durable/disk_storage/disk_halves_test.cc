// The halves of a storage, each in a thread of its own.
#include <gtest/gtest.h>

#include <condition_variable>
#include <cstdlib>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "raft/base/check.h"
#include "raft/base/error.h"
#include "raft/base/payload.h"
#include "raft/durable/disk_storage/disk_appender.h"
#include "raft/durable/disk_storage/disk_storage.h"
#include "raft/durable/disk_storage/disk_view.h"
#include "raft/durable/disk_storage/disk_write.h"
#include "raft/durable/disk_storage/disk_writer.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/durable/snapshots/snapshot_directory.h"
#include "raft/durable/snapshots/snapshot_file.h"
#include "raft/durable/wal/read_entries.h"
#include "raft/storage/conformance.h"
#include "raft/types.h"

namespace raft::durable {
namespace {

// A new directory for each.
DiskOptions NewOptions() {
  static int count = 0;
  const char* const root = std::getenv("TEST_TMPDIR");
  RAFT_CHECK(root != nullptr, "not in a test");
  const std::string directory = Join(root, std::to_string(count++));
  DiskOptions options;
  options.log_directory = directory + "-wal";
  options.snapshot_directory = directory + "-snap";
  options.log.segment_bytes = 1000;
  options.log.number = 42;
  return options;
}

// Counts syncs, and may let them fail.
class Files : public PosixFileSystem {
 public:
  Result<void> SyncData(FileHandle file) override {
    ++syncs;
    if (sync_fails) return Fail(ErrorCode::kIo, "the disk is gone");
    return PosixFileSystem::SyncData(file);
  }
  int syncs = 0;
  bool sync_fails = false;
};

DiskHalves CreatedHalves(FileSystem& writes, FileSystem& reads,
                         const DiskOptions& options) {
  Result<DiskStorage> made = DiskStorage::Create(writes, options, {});
  RAFT_CHECK(made, "{}", made.error().detail);
  return std::move(*made).Split(reads);
}

// A thread that does one thing after the other; whoever asks waits.
class Worker {
 public:
  Worker() : thread_([this] { Work(); }) {}
  ~Worker() {
    Hand(nullptr);
    thread_.join();
  }
  Result<void> Do(std::function<Result<void>()> job) {
    Hand(std::move(job));
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [this] { return done_.has_value(); });
    return *std::exchange(done_, std::nullopt);
  }

 private:
  void Hand(std::function<Result<void>()> job) {
    const std::lock_guard lock(mutex_);
    job_ = std::move(job);
    changed_.notify_all();
  }
  void Work() {
    std::unique_lock lock(mutex_);
    for (;;) {
      changed_.wait(lock, [this] { return job_.has_value(); });
      const auto job = *std::exchange(job_, std::nullopt);
      if (job == nullptr) return;
      done_ = job();
      changed_.notify_all();
    }
  }

  std::mutex mutex_;
  std::condition_variable changed_;
  std::optional<std::function<Result<void>()>> job_;
  std::optional<Result<void>> done_;
  std::thread thread_;
};

// Reads in the thread of the test, and writes in another one.
class Subject : public StorageSubject {
 public:
  explicit Subject(uint64_t cache_bytes) {
    options_.cache_bytes = cache_bytes;
    Take(CreatedHalves(writers_files_, files_, options_));
  }
  ~Subject() override { writer_->Abandon(); }

  const Storage& storage() const override { return *view_; }
  Result<void> Write(const SnapshotPtr& snapshot,
                     std::span<const Entry> entries,
                     const HardState* hard_state) override {
    const DiskWrite write =
        view_->Prepare(snapshot, entries, hard_state, /*waits=*/true);
    view_->Show(write);
    DiskAnswer answer;
    const Result<void> written = worker_.Do([&] {
      const Result<void> done = writer_->WriteAll({&write, 1});
      answer = writer_->TakeAnswer();
      return done;
    });
    if (written) view_->Hear(answer);
    return written;
  }
  Result<void> Compact(Index index, const ConfState& conf_state,
                       const Payload& data) override {
    const Result<SnapshotPtr> snapshot =
        view_->MakeSnapshot(index, conf_state, data);
    if (!snapshot) return std::unexpected(snapshot.error());
    const Result<void> saved = Worker().Do([&] {
      PosixFileSystem files(/*syncs=*/false);
      return SaveSnapshot(files, options_.snapshot_directory, **snapshot);
    });
    if (!saved) return saved;
    const DiskRecord record = view_->Compact(*snapshot, /*keep=*/2);
    return worker_.Do([&] { return writer_->Record(record); });
  }
  Result<void> Reopen() override {
    return worker_.Do([&]() -> Result<void> {
      const Result<void> closed = writer_->Close();
      if (!closed) return closed;
      Result<OpenedDisk> opened = DiskStorage::Open(writers_files_, options_);
      if (!opened) return std::unexpected(opened.error());
      Take(std::move(opened->storage).Split(files_));
      return {};
    });
  }

 private:
  void Take(DiskHalves halves) {
    view_.emplace(std::move(halves.view));
    writer_.emplace(std::move(halves.writer));
  }

  DiskOptions options_ = NewOptions();
  PosixFileSystem writers_files_{/*syncs=*/false};
  PosixFileSystem files_;
  std::optional<DiskView> view_;
  std::optional<DiskWriter> writer_;
  Worker worker_;
};

TEST(DiskHalves, AreWhatEveryStorageMustBe) {
  for (const uint64_t cache_bytes : {1 << 20, 0}) {
    for (const StorageCheck& check : StorageChecks()) {
      const auto make = [&] { return std::make_unique<Subject>(cache_bytes); };
      EXPECT_EQ(check.run(make), "") << check.claim << " " << cache_bytes;
    }
  }
}

class DiskHalvesTest : public ::testing::Test {
 protected:
  // A write of the next entry, which is shown.
  DiskWrite NextWrite(bool waits) {
    const Entry entry = {.term = 1, .index = halves_.view.LastIndex() + 1,
                         .data = Payload("data"), .type = {}};
    const HardState state = {.term = 1, .vote = 1, .commit = entry.index};
    const DiskWrite write =
        halves_.view.Prepare(nullptr, {&entry, 1}, &state, waits);
    halves_.view.Show(write);
    return write;
  }
  // Writes so many entries, of which none stays in memory.
  void WriteWithoutMemory(int count,
                          uint64_t page_bytes = DiskOptions().page_bytes) {
    halves_.writer.Abandon();
    options_ = NewOptions();
    options_.cache_bytes = 0;
    options_.page_bytes = page_bytes;
    halves_ = CreatedHalves(files_, files_, options_);
    for (int i = 0; i < count; ++i) {
      ASSERT_TRUE(halves_.writer.WriteAll(std::vector{NextWrite(false)}));
    }
    halves_.view.Hear(halves_.writer.TakeAnswer());
  }
  // A write of entries [first, last] of `term`, which is shown.
  DiskWrite Shown(Index first, Index last, Term term) {
    std::vector<Entry> entries;
    for (Index i = first; i <= last; ++i) {
      entries.push_back({.term = term, .index = i, .data = Payload("data"),
                         .type = {}});
    }
    const DiskWrite write =
        halves_.view.Prepare(nullptr, entries, nullptr, /*waits=*/true);
    halves_.view.Show(write);
    return write;
  }
  void Overwrite(Index first, Index last, Term term) {
    const DiskWrite write = Shown(first, last, term);
    ASSERT_TRUE(halves_.writer.WriteAll({&write, 1}));
    halves_.view.Hear(halves_.writer.TakeAnswer());
  }
  // The snapshot at `index`, in its file.
  SnapshotPtr SavedSnapshot(Index index) {
    const auto snapshot = halves_.view.MakeSnapshot(index, {}, Payload("data"));
    RAFT_CHECK(snapshot && SaveSnapshot(files_, options_.snapshot_directory,
                                        **snapshot),
               "no snapshot at {}", index);
    return *snapshot;
  }
  PathKind FileOf(const SnapshotPtr& snapshot) {
    return *files_.Kind(
        Join(options_.snapshot_directory,
             SnapshotFileName({snapshot->term, snapshot->index})));
  }

  DiskOptions options_ = NewOptions();
  Files files_;
  DiskHalves halves_ = CreatedHalves(files_, files_, options_);
};

TEST_F(DiskHalvesTest, OneSyncIsEnoughForAllThatWaits) {
  files_.syncs = 0;
  const std::vector<DiskWrite> none = {NextWrite(false), NextWrite(false)};
  ASSERT_TRUE(halves_.writer.WriteAll(none));
  EXPECT_EQ(files_.syncs, 0);
  const std::vector<DiskWrite> some = {NextWrite(false), NextWrite(true),
                                       NextWrite(true)};
  ASSERT_TRUE(halves_.writer.WriteAll(some));
  EXPECT_EQ(files_.syncs, 1);
}

// Reads what is wanted, as another thread would; how often that was.
int ReadWanted(DiskView& view) {
  int count = 0;
  PosixFileSystem files;
  while (const auto wanted = view.TakeWanted()) {
    Result<EntryList> entries = wal::ReadEntries(files, *wanted);
    EXPECT_TRUE(entries) << entries.error().detail;
    EXPECT_TRUE(view.Take(*wanted, std::move(entries)));
    ++count;
  }
  return count;
}

TEST_F(DiskHalvesTest, WhatWasAppliedIsReadByOthersWhileTheNodeGoesOn) {
  WriteWithoutMemory(20);
  DiskView& view = halves_.view;
  EXPECT_EQ(view.first_in_memory(), 21);
  view.SetApplied(10);
  EntryList entries;
  for (int i = 0; i < 3; ++i) {
    const Result<void> read = view.Entries(5, 8, kUnlimited, entries);
    ASSERT_FALSE(read);
    EXPECT_EQ(read.error().code, ErrorCode::kLogTemporarilyUnavailable);
  }
  EXPECT_EQ(view.TermAt(5), 1);
  EXPECT_EQ(ReadWanted(view), 1) << "it is asked for once";
  ASSERT_TRUE(view.Entries(5, 8, kUnlimited, entries));
  ASSERT_EQ(entries.size(), 3);
  EXPECT_EQ(entries[0].index, 5);
  // What is to be applied is waited for.
  entries.clear();
  ASSERT_TRUE(view.Entries(11, 21, kUnlimited, entries));
  EXPECT_EQ(entries.size(), 10);
}

TEST_F(DiskHalvesTest, UnappliedEntriesDoNotEvictABackgroundRead) {
  WriteWithoutMemory(100, /*page_bytes=*/1);
  DiskView& view = halves_.view;
  view.SetApplied(5);
  EntryList entries;
  EXPECT_FALSE(view.Entries(5, 101, kUnlimited, entries));
  EXPECT_EQ(ReadWanted(view), 1);
  // An append, its repetition, another follower's, and the first one again.
  for (const Index low : {5, 5, 6, 5}) {
    entries.clear();
    ASSERT_TRUE(view.Entries(low, 101, kUnlimited, entries)) << low;
    EXPECT_EQ(entries.size(), 101 - low);
  }
}

// The node may lose its lead between the two, and with it what it had not
// committed.
TEST_F(DiskHalvesTest, WhatWasOverwrittenWhileItWasReadIsNotShown) {
  WriteWithoutMemory(20);
  DiskView& view = halves_.view;
  view.SetApplied(5);
  EntryList entries;
  EXPECT_FALSE(view.Entries(5, 21, kUnlimited, entries));
  const auto wanted = view.TakeWanted();
  ASSERT_TRUE(wanted);
  Result<EntryList> read = wal::ReadEntries(files_, *wanted);
  Overwrite(10, 20, 2);
  ASSERT_TRUE(view.Take(*wanted, std::move(read)));
  ASSERT_TRUE(view.Entries(10, 21, kUnlimited, entries));
  for (const Entry& entry : entries) EXPECT_EQ(entry.term, 2) << entry.index;
}

// A disk may stall while leaders change, and one of them bring back what
// another one has replaced.
TEST_F(DiskHalvesTest, EntriesThatCameBackAreNotTakenForThoseBetween) {
  WriteWithoutMemory(4);
  DiskView& view = halves_.view;
  const DiskWrite old = Shown(5, 8, 1);
  const DiskWrite between = Shown(5, 5, 2);
  const DiskWrite again = Shown(5, 8, 1);
  const auto write = [&](const DiskWrite& next) {
    ASSERT_TRUE(halves_.writer.WriteAll({&next, 1}));
    view.Hear(halves_.writer.TakeAnswer());
  };
  write(old);
  write(between);
  EntryList entries;
  const Result<void> read = view.Entries(5, 9, kUnlimited, entries);
  ASSERT_TRUE(read) << read.error().Text();
  ASSERT_EQ(entries.size(), 4);
  EXPECT_EQ(entries[0].term, 1);
  write(again);
  EXPECT_EQ(view.first_in_memory(), 9);
}

TEST_F(DiskHalvesTest, WhatNobodyNeedsAnyMoreMayHaveGone) {
  WriteWithoutMemory(20);
  DiskView& view = halves_.view;
  view.SetApplied(20);
  EntryList entries;
  EXPECT_FALSE(view.Entries(5, 8, kUnlimited, entries));
  const auto wanted = view.TakeWanted();
  ASSERT_TRUE(wanted);
  const auto gone = [] { return Fail(ErrorCode::kIo, "it is gone"); };
  ASSERT_TRUE(halves_.writer.Record(view.Compact(SavedSnapshot(12), 0)));
  EXPECT_TRUE(view.Take(*wanted, gone()));
  EXPECT_FALSE(view.Entries(15, 16, kUnlimited, entries));
  const auto needed = view.TakeWanted();
  ASSERT_TRUE(needed);
  EXPECT_FALSE(view.Take(*needed, gone()));
}

TEST_F(DiskHalvesTest, AFailedSyncClosesTheWriterForGood) {
  files_.sync_fails = true;
  const Result<void> failed =
      halves_.writer.WriteAll(std::vector{NextWrite(true)});
  ASSERT_FALSE(failed);
  files_.sync_fails = false;
  const Result<void> again =
      halves_.writer.WriteAll(std::vector{NextWrite(false)});
  ASSERT_FALSE(again);
  EXPECT_EQ(again.error(), failed.error());
  EXPECT_EQ(halves_.writer.failure(), failed.error());
}

// While the file of this node's own was being written, a leader's arrived.
TEST_F(DiskHalvesTest, ASnapshotThatANewerOneOvertookIsRemoved) {
  for (int i = 0; i < 5; ++i) {
    ASSERT_TRUE(halves_.writer.Write(NextWrite(true)));
  }
  const SnapshotPtr own = SavedSnapshot(4);
  raft::Snapshot newer = *own;
  newer.index = 9;
  const auto arrived = std::make_shared<const raft::Snapshot>(newer);
  const DiskWrite install =
      halves_.view.Prepare(arrived, {}, nullptr, /*waits=*/true);
  halves_.view.Show(install);
  ASSERT_TRUE(halves_.writer.WriteAll({&install, 1}));
  ASSERT_TRUE(halves_.writer.Record(halves_.view.Compact(own, 0)));
  EXPECT_EQ(halves_.view.FirstIndex(), 10);
  EXPECT_EQ(FileOf(own), PathKind::kNothing);
  EXPECT_EQ(FileOf(arrived), PathKind::kFile);
}

TEST_F(DiskHalvesTest, InstalledSnapshotsDisplaceTheOldest) {
  for (const Index index : {3, 6, 9}) {
    const auto snapshot = std::make_shared<raft::Snapshot>();
    snapshot->index = index;
    snapshot->term = 1;
    const DiskWrite install =
        halves_.view.Prepare(snapshot, {}, nullptr, /*waits=*/true);
    halves_.view.Show(install);
    ASSERT_TRUE(halves_.writer.WriteAll({&install, 1}));
  }
  EXPECT_EQ(halves_.writer.snapshots(), (std::vector<EntryId>{{1, 6}, {1, 9}}));
}

TEST_F(DiskHalvesTest, KeepingLessBeforeTheSameSnapshotRemovesSegments) {
  for (int i = 0; i < 100; ++i) {
    ASSERT_TRUE(halves_.writer.Write(NextWrite(true)));
  }
  const SnapshotPtr snapshot = SavedSnapshot(90);
  ASSERT_TRUE(halves_.writer.Record(halves_.view.Compact(snapshot, 80)));
  const size_t before = halves_.writer.log().segments().size();
  ASSERT_TRUE(halves_.writer.Record(halves_.view.Compact(snapshot, 0)));
  EXPECT_LT(halves_.writer.log().segments().size(), before);
}

TEST_F(DiskHalvesTest, TheLogIsKeptAsFarAsItIsShown) {
  for (int i = 0; i < 100; ++i) {
    ASSERT_TRUE(halves_.writer.Write(NextWrite(true)));
  }
  const SnapshotPtr first = SavedSnapshot(60);
  ASSERT_TRUE(halves_.writer.Record(halves_.view.Compact(first, 50)));
  const SnapshotPtr second = SavedSnapshot(90);
  ASSERT_TRUE(halves_.writer.Record(halves_.view.Compact(second, 60)));
  EXPECT_EQ(halves_.view.FirstIndex(), 31);
  EXPECT_LE(halves_.writer.log().segments().front().index, 31);
  EXPECT_GT(halves_.writer.log().segments().front().index, 1);
}

TEST_F(DiskHalvesTest, AnAppenderWritesAllThatItWasGiven) {
  DiskAppender appender(std::move(halves_.writer));
  appender.Add(Shown(1, 2, 1));
  appender.Add(Shown(3, 4, 1));
  ASSERT_TRUE(appender.Write());
  ASSERT_TRUE(appender.Close());
  EXPECT_EQ(DiskStorage::Open(files_, options_).value().storage.LastIndex(), 4);
}

TEST_F(DiskHalvesTest, AWantedEntryThatWasCompactedIsNotRead) {
  WriteWithoutMemory(20);
  DiskView& view = halves_.view;
  view.SetApplied(10);
  EntryList entries;
  EXPECT_FALSE(view.Entries(5, 8, kUnlimited, entries));
  view.Compact(SavedSnapshot(10), 0);
  EXPECT_FALSE(view.TakeWanted());
}

TEST_F(DiskHalvesTest, OnlyTheLastEightPagesStayInMemory) {
  WriteWithoutMemory(20);
  DiskView& view = halves_.view;
  const auto is_cached = [&](Index index) {
    EntryList entries;
    return view.Entries(index, index + 1, kUnlimited, entries).has_value();
  };
  // A page ends at the applied index, so each has one entry.
  for (Index index = 1; index <= 9; ++index) {
    view.SetApplied(index);
    ASSERT_FALSE(is_cached(index));
    ASSERT_EQ(ReadWanted(view), 1);
  }
  EXPECT_TRUE(is_cached(2));
  EXPECT_FALSE(is_cached(1));
}

TEST_F(DiskHalvesTest, DropOlderSnapshotsKeepsOnlyTheNewest) {
  WriteWithoutMemory(20);
  const SnapshotPtr older = SavedSnapshot(5);
  ASSERT_TRUE(halves_.writer.Record(halves_.view.Compact(older, 0)));
  const SnapshotPtr newest = SavedSnapshot(10);
  ASSERT_TRUE(halves_.writer.Record(halves_.view.Compact(newest, 0)));
  ASSERT_EQ(FileOf(older), PathKind::kFile);
  ASSERT_TRUE(halves_.writer.DropOlderSnapshots());
  EXPECT_EQ(FileOf(older), PathKind::kNothing);
  EXPECT_EQ(FileOf(newest), PathKind::kFile);
}

TEST_F(DiskHalvesTest, TwoSnapshotsAreKeptAgainAfterDropOlderSnapshots) {
  WriteWithoutMemory(20);
  const SnapshotPtr older = SavedSnapshot(5);
  ASSERT_TRUE(halves_.writer.Record(halves_.view.Compact(older, 0)));
  ASSERT_TRUE(halves_.writer.DropOlderSnapshots());
  const SnapshotPtr newest = SavedSnapshot(10);
  ASSERT_TRUE(halves_.writer.Record(halves_.view.Compact(newest, 0)));
  EXPECT_EQ(FileOf(older), PathKind::kFile);
}

TEST_F(DiskHalvesTest, ASnapshotThatIsRecordedTwiceCountsOnce) {
  WriteWithoutMemory(20);
  const SnapshotPtr older = SavedSnapshot(5);
  ASSERT_TRUE(halves_.writer.Record(halves_.view.Compact(older, 0)));
  const SnapshotPtr newest = SavedSnapshot(10);
  ASSERT_TRUE(halves_.writer.Record(halves_.view.Compact(newest, 0)));
  ASSERT_TRUE(halves_.writer.Record(halves_.view.Compact(newest, 0)));
  EXPECT_EQ(FileOf(older), PathKind::kFile);
  EXPECT_EQ(FileOf(newest), PathKind::kFile);
}

}  // namespace
}  // namespace raft::durable
