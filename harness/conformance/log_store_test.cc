#include "harness/conformance/log_store.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <rapidcheck.h>
#include <rapidcheck/gtest.h>

#include <cstdlib>
#include <memory>
#include <set>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "harness/backends/node/folder_image.h"
#include "raft/cluster/node/disk_log.h"
#include "raft/cluster/node/memory_log.h"
#include "raft/driver.h"
#include "raft/durable/file_system/paths.h"
#include "raft/wire/codec.h"

namespace harness {
namespace {

using raft::Result;
using testing::ContainsRegex;
using testing::ElementsAre;

OpenLogStore DiskLogWithCache(
    uint64_t bytes,
    const std::vector<raft::Peer>& founders = LogCheckMembers()) {
  return [=](const NodeStorage& storage, raft::Executor& executor) {
    raft::durable::DiskOptions options;
    options.log_directory = storage.directory + "/log";
    options.snapshot_directory = storage.directory + "/snapshots";
    options.log.segment_bytes = 20'000;
    options.reserve_bytes = 0;
    options.cache_bytes = bytes;
    return raft::DiskLog::Open(options, storage.make_files, founders, executor);
  };
}

TEST(LogSuite, DiskLogConforms) {
  const uint64_t runs =
      std::getenv("RAFTPROOF_STATISTICS") == nullptr ? 100 : 400;
  for (const uint64_t cache_bytes : {100, 1 << 20}) {
    const auto result =
        CheckLogStore(DiskLogWithCache(cache_bytes), {.runs = runs});
    EXPECT_TRUE(result);
    EXPECT_THAT(result.not_checked, ElementsAre());
    EXPECT_THAT(result.notices, ElementsAre());
  }
}

// The engine `properties` of a campaign gives it fresh seeds.
RC_GTEST_PROP(LogSuite, DiskLogConformsFromAnySeed, ()) {
  const auto seed = *rc::gen::noShrink(
      rc::gen::resize(rc::kNominalSize, rc::gen::arbitrary<uint32_t>()));
  const uint64_t cache_bytes = *rc::gen::element(100, 1 << 20);
  const auto result =
      CheckLogStore(DiskLogWithCache(cache_bytes), {.seed = seed, .runs = 1});
  RC_ASSERT(result.failures == std::vector<std::string>());
}

TEST(LogSuite, DiskLogConformsWithoutKnowingItsInitialMembers) {
  EXPECT_THAT(CheckLogStore(DiskLogWithCache(1 << 20, {})).failures,
              ElementsAre());
}

TEST(LogSuite, DiskLogConformsInARealFolder) {
  EXPECT_TRUE(CheckLogStore(
      DiskLogWithCache(1 << 20),
      {.real_folder = true, .runs = 3, .may_skip_power_cuts = true}));
}

TEST(LogSuite, MemoryLogConformsWithoutRestarts) {
  const auto open = [](const NodeStorage&, raft::Executor&) {
    return std::make_unique<raft::MemoryLog>();
  };
  const ConformanceResult result = CheckLogStore(open);
  EXPECT_TRUE(result);
  EXPECT_EQ(result.not_checked.size(), 6U);
  EXPECT_FALSE(CheckLogStore(open, {.runs = 0}));
}

// Reads each entry up to `lag` after the applied one in a task of the loop.
class DeferringLog : public raft::MemoryLog, private raft::Storage {
 public:
  DeferringLog(raft::Index lag, bool reports) : lag_(lag), reports_(reports) {}

  void Start(raft::Worker& loop, Written written) override {
    MemoryLog::Start(loop, written);
    loop_ = &loop;
    written_ = std::move(written);
  }
  const raft::Storage& view() const override { return *this; }
  void Turn(raft::Index applied, bool /*outdated*/) override {
    end_ = applied + lag_;
  }

 private:
  const raft::Storage& all() const { return MemoryLog::view(); }
  Result<raft::InitialState> Load() const override { return all().Load(); }
  Result<void> Entries(raft::Index low, raft::Index high, uint64_t bytes,
                       raft::EntryList& entries) const override {
    if (low > end_ || low < FirstIndex() || read_.contains(low)) {
      return all().Entries(low, high, bytes, entries);
    }
    loop_->Post([this, low] {
      read_.insert(low);
      if (reports_) written_(0);
    });
    return raft::Fail(raft::ErrorCode::kLogTemporarilyUnavailable);
  }
  Result<raft::Term> TermAt(raft::Index index) const override {
    return all().TermAt(index);
  }
  raft::Index FirstIndex() const override { return all().FirstIndex(); }
  raft::Index LastIndex() const override { return all().LastIndex(); }
  Result<raft::SnapshotPtr> Snapshot() const override {
    return all().Snapshot();
  }

  const raft::Index lag_;
  const bool reports_;
  raft::Index end_ = 0;
  mutable std::set<raft::Index> read_;
  raft::Worker* loop_ = nullptr;
  Written written_;
};

TEST(LogSuite, JudgesDeferredReads) {
  const auto check = [](raft::Index lag, bool reports) {
    return CheckLogStore(
        [=](const NodeStorage&, raft::Executor&) {
          return std::make_unique<DeferringLog>(lag, reports);
        },
        {.runs = 10});
  };
  const ConformanceResult correct = check(0, true);
  EXPECT_TRUE(correct);
  EXPECT_THAT(correct.notices, ElementsAre());
  const ConformanceResult slow = check(0, false);
  EXPECT_TRUE(slow);
  EXPECT_THAT(slow.notices, ElementsAre(ContainsRegex("without written.0.")));
  EXPECT_THAT(
      check(1, true).failures,
      ElementsAre(ContainsRegex("Entries .*expected no deferred read")));
}

enum class Bug {
  kNone,
  kCountsEveryWrite,
  kNeverAcknowledges,
  kCallsDirectly,
  kOwnThread,
  kIgnoresKeep,
  kIgnoresDataError,
  kForgetsVote,
  kForgetsIdentity,
  kKeepsNoIdentity,
  kAcknowledgesEarly,
  kNoRepair,
  kSplitsInitialMembers,
  kNoFsync,
  kNoSyncAtStart,
  kIgnoresErrors,
};

// Replaces one file for the entries of each write, and again for its hard
// state. The file is an encoded message.
class FileLog : public raft::LogStore {
 public:
  FileLog(const NodeStorage& storage, raft::Executor& executor, Bug bug)
      : bug_(bug),
        files_(storage.make_files()),
        path_(storage.directory + "/log"),
        writer_(executor, raft::kAppendWorker, [] {}, nullptr) {}

  Result<void> Load() {
    const auto kind = files_->Kind(path_);
    if (kind == raft::durable::PathKind::kNothing) return Store(Encode());
    const auto bytes = raft::durable::ReadFile(*files_, path_);
    if (!bytes) return std::unexpected(bytes.error());
    const auto file = raft::wire::DecodeMessage(*bytes);
    if (!file) return std::unexpected(file.error());
    if (file->snapshot) (void)view_.ApplySnapshot(file->snapshot);
    view_.Append(file->entries);
    raft::HardState state = {file->term, file->from, file->commit};
    if (bug_ == Bug::kForgetsVote) state.vote = raft::kNone;
    if (bug_ != Bug::kNoRepair) state = raft::RepairedHardState(state, view_);
    view_.SetHardState(state);
    if (bug_ != Bug::kForgetsIdentity) identity_ = file->context.view();
    return bug_ == Bug::kNoSyncAtStart ? Result<void>() : Store(Encode());
  }
  void Start(raft::Worker& loop, Written written) override {
    loop_ = &loop;
    written_ = std::move(written);
  }
  const raft::Storage& view() const override { return view_; }
  Result<void> Write(const raft::SnapshotPtr& snapshot,
                     std::span<const raft::Entry> entries,
                     const raft::HardState* state, bool waits) override {
    const bool first = view_.LastIndex() == 0;
    if (snapshot) view_.ApplySnapshot(snapshot).value();
    view_.Append(entries);
    if (!first || bug_ == Bug::kSplitsInitialMembers) Flush(false);
    if (state != nullptr) view_.SetHardState(*state);
    Flush(waits || bug_ == Bug::kCountsEveryWrite);
    return {};
  }
  Result<raft::SnapshotPtr> Save(
      raft::Snapshot head, const raft::StateMachine::Pieces& data) override {
    auto saved = raft::MemoryLog().Save(head, data);
    if (saved || bug_ != Bug::kIgnoresDataError) return saved;
    return std::make_shared<const raft::Snapshot>(head);
  }
  void Compact(const raft::SnapshotPtr& saved, uint64_t keep) override {
    if (!view_.CreateSnapshot(saved->index, saved->conf_state, saved->data)) {
      return;
    }
    if (bug_ == Bug::kIgnoresKeep) keep = 0;
    if (saved->index > keep) (void)view_.Compact(saved->index - keep);
    Flush(false);
  }
  bool keeps_identity() const override { return bug_ != Bug::kKeepsNoIdentity; }
  std::optional<std::string> identity() const override { return identity_; }
  Result<void> SaveIdentity(std::string bytes) override {
    identity_ = std::move(bytes);
    if (loop_ == nullptr) return Store(Encode());
    Flush(false);
    return {};
  }
  Result<void> Stop(std::chrono::steady_clock::time_point) override {
    writer_.Close();
    writer_.Join();
    return status_;
  }

 private:
  std::string Encode() const {
    raft::Message file = {.from = view_.hard_state().vote,
                          .term = view_.hard_state().term,
                          .commit = view_.hard_state().commit,
                          .context = raft::Payload(identity_),
                          .snapshot = view_.Snapshot().value()};
    if (view_.snapshot_index() < view_.LastIndex()) {
      (void)view_.Entries(view_.snapshot_index() + 1, view_.LastIndex() + 1,
                          raft::kUnlimited, file.entries);
    }
    return raft::wire::Encode(file);
  }
  Result<void> Store(const std::string& bytes) {
    if (bug_ != Bug::kNoFsync) {
      return raft::durable::ReplaceFile(*files_, path_, bytes);
    }
    const auto file = files_->Open(path_, raft::durable::OpenMode::kWrite);
    if (!file) return raft::durable::ReplaceFile(*files_, path_, bytes);
    auto done = files_->Write(*file, 0, bytes);
    if (done) done = files_->Truncate(*file, bytes.size());
    files_->Close(*file);
    return done;
  }
  void Flush(bool waits) {
    writer_.Post([this, waits, bytes = Encode()] {
      if (!status_) return;
      if (waits && bug_ == Bug::kAcknowledgesEarly) Report(1);
      status_ = Store(bytes);
      if (bug_ == Bug::kIgnoresErrors) status_ = {};
      if (!status_) return Report(std::unexpected(status_.error()));
      if (waits && bug_ != Bug::kAcknowledgesEarly) Report(1);
    });
  }
  void Report(const Result<size_t>& writes) {
    const auto post = [&] { loop_->Post([=, this] { written_(writes); }); };
    if (bug_ == Bug::kCallsDirectly) return written_(writes);
    if (bug_ == Bug::kOwnThread) return std::thread(post).join();
    if (bug_ != Bug::kNeverAcknowledges) post();
  }

  const Bug bug_;
  const std::unique_ptr<raft::durable::FileSystem> files_;
  const std::string path_;
  raft::MemoryStorage view_;
  std::string identity_;
  Result<void> status_;
  raft::Worker* loop_ = nullptr;
  Written written_;
  raft::Worker writer_;
};

ConformanceResult Check(Bug bug, const LogCheckOptions& options = {}) {
  return CheckLogStore(
      [bug](const NodeStorage& storage, raft::Executor& executor)
          -> Result<std::unique_ptr<raft::LogStore>> {
        auto log = std::make_unique<FileLog>(storage, executor, bug);
        const Result<void> loaded = log->Load();
        if (!loaded) return std::unexpected(loaded.error());
        return log;
      },
      options);
}

void ExpectFailure(Bug bug, const std::string& text,
                   const LogCheckOptions& options = {}) {
  EXPECT_THAT(Check(bug, options).failures,
              testing::Contains(ContainsRegex(text)));
}

constexpr LogCheckOptions kInFolder = {
    .real_folder = true, .runs = 3, .may_skip_power_cuts = true};

TEST(LogSuite, TheFaultyStoreConformsWithoutABug) {
  EXPECT_TRUE(Check(Bug::kNone));
  EXPECT_TRUE(Check(Bug::kNone, kInFolder));
}

TEST(LogSuite, AStoreWithoutAnIdentityGetsANotice) {
  const ConformanceResult result = Check(Bug::kKeepsNoIdentity, {.runs = 2});
  EXPECT_TRUE(result);
  EXPECT_THAT(result.notices, ElementsAre(ContainsRegex("keeps_identity")));
}

TEST(LogSuite, FindsWrongAcknowledgements) {
  ExpectFailure(Bug::kCountsEveryWrite, "`waits`: expected at most");
  ExpectFailure(Bug::kNeverAcknowledges, "expected written.*got no call");
  ExpectFailure(Bug::kCallsDirectly, "got a direct call");
  ExpectFailure(Bug::kOwnThread, "got another thread");
}

TEST(LogSuite, FindsWrongSnapshots) {
  ExpectFailure(Bug::kIgnoresKeep, "FirstIndex after Compact: expected");
  ExpectFailure(Bug::kIgnoresDataError, "Save: expected the data's error");
}

TEST(LogSuite, FindsLossesAtARestart) {
  ExpectFailure(Bug::kForgetsVote, "Stop: hard state: expected.*got.*vote 0");
  ExpectFailure(Bug::kForgetsIdentity, "identity: expected 30 .*got 0 bytes");
}

TEST(LogSuite, FindsLossesInACrash) {
  ExpectFailure(Bug::kAcknowledgesEarly, "survive kill -9");
  ExpectFailure(Bug::kNoRepair, "survive kill -9.*hard state: expected");
  ExpectFailure(Bug::kSplitsInitialMembers, "the initial members");
  ExpectFailure(Bug::kNoFsync, "survive a power cut");
  ExpectFailure(Bug::kNoSyncAtStart, "an opened store");
  ExpectFailure(Bug::kIgnoresErrors, "A failed write is reported");
}

TEST(LogSuite, SuggestsARealFolderToAStoreThatIgnoresItsDisk) {
  const auto open =
      [](const NodeStorage&,
         raft::Executor&) -> raft::Result<std::unique_ptr<raft::LogStore>> {
    return raft::Fail(raft::ErrorCode::kIo, "no such directory");
  };
  EXPECT_THAT(CheckLogStore(open, {.runs = 1}).failures,
              testing::Contains(ContainsRegex("set real_folder")));
}

TEST(LogSuite, FindsAnEarlyAcknowledgementInARealFolder) {
  ExpectFailure(Bug::kAcknowledgesEarly, "survive kill -9", kInFolder);
}

TEST(LogSuite, FindsAMissingFsyncInARealFolderOrReportsThatItCannot) {
  const ConformanceResult result = Check(Bug::kNoFsync, kInFolder);
  if (node_sim::ReportsDirtyPages(testing::TempDir())) {
    EXPECT_THAT(result.failures, ElementsAre(ContainsRegex("a power cut")));
  } else {
    EXPECT_THAT(result.not_checked,
                testing::Contains(ContainsRegex("may_skip_power_cuts")));
  }
}

TEST(LogSuite, IsInconclusiveWhereNoPowerCutShows) {
  // NOLINTBEGIN(concurrency-mt-unsafe)
  const std::string before = testing::TempDir();
  setenv("TEST_TMPDIR", "/dev/shm", 1);
  const ConformanceResult result =
      Check(Bug::kNoFsync, {.real_folder = true, .runs = 1});
  const ConformanceResult waived = Check(Bug::kNoFsync, kInFolder);
  setenv("TEST_TMPDIR", before.c_str(), 1);
  // NOLINTEND(concurrency-mt-unsafe)
  EXPECT_FALSE(result);
  EXPECT_THAT(result.failures, ElementsAre());
  EXPECT_THAT(result.inconclusive,
              ElementsAre(ContainsRegex(
                  "(Set TEST_TMPDIR=/|Use Linux).*may_skip_power_cuts")));
  EXPECT_TRUE(waived);
}

}  // namespace
}  // namespace harness
