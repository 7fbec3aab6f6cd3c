#include "harness/wal/log_cut.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/wal/log_report.h"
#include "harness/wal/show_log.h"
#include "raft/base/payload.h"
#include "raft/durable/disk_storage/disk_storage.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/types.h"

namespace harness {
namespace {

using raft::Index;
using raft::durable::DiskStorage;
using ::testing::HasSubstr;

// A node with entries 1 to 20 of 200 bytes, of which 15 are committed.
class LogCutTest : public ::testing::Test {
 protected:
  void SetUp() override {
    folder_ = ::testing::TempDir() + "log_cut";
    std::filesystem::remove_all(folder_);
    std::filesystem::create_directory(folder_);
    request_ = {.directory = folder_ + "/wal",
                .snapshots = folder_ + "/snap",
                .after = 12,
                .to = folder_ + "/copy",
                .number = 5};
    auto made = DiskStorage::Create(files_, OptionsFor(folder_, "node 1"), {});
    ASSERT_TRUE(made.has_value()) << made.error().detail;
    storage_.emplace(std::move(*made));
    Write(1, 20, {.term = 3, .vote = 2, .commit = 15});
  }

  raft::durable::DiskOptions OptionsFor(const std::string& folder,
                                        const std::string& metadata) {
    return {.log_directory = folder + "/wal",
            .snapshot_directory = folder + "/snap",
            .metadata = metadata,
            .snapshots_kept = 1,
            .log = {.segment_bytes = 1000, .preallocate = false}};
  }
  // Each in a save of its own, so that there are several segments.
  void Write(Index first, Index last, const raft::HardState& state) {
    for (Index index = first; index <= last; ++index) {
      const std::vector<raft::Entry> entries = {
          {.term = 2,
           .index = index,
           .data = raft::Payload(std::string(200, 'x')),
           .type = {}}};
      ASSERT_TRUE(storage_->Write(nullptr, entries, &state).has_value());
    }
    ASSERT_TRUE(storage_->Sync().has_value());
  }
  std::string Refusal() {
    const auto cut = CutLog(files_, request_);
    EXPECT_FALSE(std::filesystem::exists(request_.to));
    return cut ? "" : cut.error().detail;
  }

  std::string folder_;
  CutRequest request_;
  raft::durable::PosixFileSystem files_;
  std::optional<DiskStorage> storage_;
};

TEST_F(LogCutTest, TheCopyIsTheBeginningAndAnyNodeMayHaveIt) {
  ASSERT_TRUE(storage_->Close().has_value());
  const auto cut = CutLog(files_, request_);
  ASSERT_TRUE(cut.has_value()) << cut.error().detail;
  EXPECT_EQ(cut->committed, 15u);
  auto opened = DiskStorage::Open(files_, OptionsFor(request_.to, "node 9"));
  ASSERT_TRUE(opened.has_value()) << opened.error().detail;
  EXPECT_EQ(opened->storage.FirstIndex(), 1u);
  EXPECT_EQ(opened->storage.LastIndex(), 12u);
  EXPECT_EQ(opened->storage.hard_state(),
            (raft::HardState{.term = 3, .vote = 0, .commit = 12}));
}

TEST_F(LogCutTest, WhatStandsBeforeTheDamageCanBeCopiedAndNoMore) {
  ASSERT_TRUE(storage_->Close().has_value());
  const std::string second =
      folder_ + "/wal/" + FileName(storage_->log().segments()[1]);
  std::fstream(second, std::ios::in | std::ios::out).seekp(150) << "y";
  EXPECT_THAT(Refusal(), HasSubstr("the log is readable only up to entry "));
  request_.after = 3;
  EXPECT_TRUE(CutLog(files_, request_).has_value());
}

TEST_F(LogCutTest, ALogThatBeginsLaterNeedsItsSnapshot) {
  raft::ConfState members;
  members.voters = {1, 2, 3};
  ASSERT_TRUE(
      storage_->Compact(10, members, raft::Payload("image")).has_value());
  ASSERT_TRUE(storage_->Close().has_value());
  ASSERT_GT(storage_->log().segments().front().sequence, 0u);
  const auto cut = CutLog(files_, request_);
  ASSERT_TRUE(cut.has_value()) << cut.error().detail;
  EXPECT_EQ(cut->first, 11u);
  auto opened = DiskStorage::Open(files_, OptionsFor(request_.to, "node 9"));
  ASSERT_TRUE(opened.has_value()) << opened.error().detail;
  EXPECT_EQ(opened->storage.LastIndex(), 12u);
  EXPECT_EQ((*opened->storage.Snapshot())->data.view(), "image");
  const auto report = ReportOn(files_, request_.to, "");
  ASSERT_TRUE(report.has_value()) << report.error().detail;
  std::string text;
  ASSERT_TRUE(ShowLog(files_, *report, [&](std::string_view piece) {
    text += piece;
  }));
  EXPECT_THAT(text,
              HasSubstr("snapshot  up to entry 10 of term 2, voters 1 2 3\n"));
  opened->storage.Abandon();

  std::filesystem::remove_all(request_.to);
  request_.snapshots = "";
  EXPECT_THAT(Refusal(), HasSubstr("no usable snapshot covers"));
}

TEST_F(LogCutTest, NothingThatIsThereIsReplaced) {
  ASSERT_TRUE(storage_->Close().has_value());
  request_.to = folder_ + "/wal";
  const auto cut = CutLog(files_, request_);
  ASSERT_FALSE(cut.has_value());
  EXPECT_EQ(cut.error().detail, folder_ + "/wal already exists");
}

TEST_F(LogCutTest, ADamagedTailOrSnapshotIsNotInTheWay) {
  raft::ConfState members;
  members.voters = {1};
  ASSERT_TRUE(storage_->Compact(1, members, raft::Payload("image")));
  ASSERT_TRUE(storage_->Close());
  std::ofstream(folder_ + "/wal/tail") << "x";
  std::ofstream(std::filesystem::directory_iterator(request_.snapshots)->path())
      << "x";
  const auto cut = CutLog(files_, request_);
  ASSERT_TRUE(cut) << cut.error().detail;
  EXPECT_EQ(cut->first, 1u);
  EXPECT_TRUE(cut->snapshots.empty());
}

TEST_F(LogCutTest, TheCopyNeedsANameWhichMayEndWithASlash) {
  ASSERT_TRUE(storage_->Close());
  request_.to += "/";
  EXPECT_TRUE(CutLog(files_, request_));
  request_.to = "";
  EXPECT_EQ(Refusal(), "--to must name a directory");
}

}  // namespace
}  // namespace harness
