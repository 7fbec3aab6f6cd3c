#include "harness/wal/log_report.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "harness/wal/show_log.h"
#include "raft/base/payload.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/durable/wal/log.h"
#include "raft/durable/wal/segment_name.h"

namespace harness {
namespace {

using ::testing::EndsWith;
using ::testing::HasSubstr;

constexpr const char* kFirst = "0000000000000000-0000000000000000.wal";

// A log of three entries, of which two are committed.
class LogReportTest : public ::testing::Test {
 protected:
  void SetUp() override {
    node_ = ::testing::TempDir() + "log_report";
    std::filesystem::remove_all(node_);
    std::filesystem::create_directory(node_);
    auto log = raft::wal::Log::Create(files_, node_ + "/wal",
                                      {.preallocate = false, .number = 77}, {});
    ASSERT_TRUE(log.has_value()) << log.error().detail;
    std::vector<raft::Entry> entries;
    for (raft::Index index = 1; index <= 3; ++index) {
      entries.push_back({.term = 2,
                         .index = index,
                         .data = raft::Payload(std::string(40, 'x')),
                         .type = {}});
    }
    const raft::HardState state = {.term = 2, .vote = 1, .commit = 2};
    ASSERT_TRUE(log->Append(entries, &state).has_value());
    ASSERT_TRUE(log->Close().has_value());
  }
  std::string Segment() const { return node_ + "/wal/" + kFirst; }
  LogReport Report() {
    auto report = ReportOn(files_, node_, "");
    EXPECT_TRUE(report.has_value()) << report.error().detail;
    return report ? *report : LogReport{};
  }
  // All that is shown of it.
  std::string Text() {
    std::string text;
    EXPECT_TRUE(ShowLog(files_, Report(), [&](std::string_view piece) {
      text += piece;
    }));
    return text;
  }
  nlohmann::json Json() {
    std::string text;
    EXPECT_TRUE(ShowLogAsJson(files_, Report(), [&](std::string_view piece) {
      text += piece;
    }));
    EXPECT_EQ(text.find('\n'), text.size() - 1) << "it is one line";
    return nlohmann::json::parse(text);
  }
  // Where the record that says `text` begins.
  uint64_t OffsetOf(const std::string& text) {
    const nlohmann::json log = Json();
    for (const nlohmann::json& record : log["segments"][0]["records"]) {
      if (record["text"].get<std::string>().starts_with(text)) {
        return record["offset"];
      }
    }
    ADD_FAILURE() << "no record says " << text;
    return 0;
  }
  void Write(uint64_t offset, const std::string& bytes) {
    std::fstream file(Segment(), std::ios::in | std::ios::out);
    file.seekp(static_cast<std::streamoff>(offset));
    file << bytes;
  }

  std::string node_;
  raft::durable::PosixFileSystem files_;
};

TEST_F(LogReportTest, ASoundLogIsShownRecordByRecord) {
  const LogReport report = Report();
  EXPECT_EQ(report.directory, node_ + "/wal") << "where the node has its log";
  EXPECT_EQ(
      Conclusion(report),
      "entries 1..3, the last of term 2; commit 2, term 2, vote 1: intact");
  const std::string text = Text();
  EXPECT_THAT(text, HasSubstr("         0  checksum  00000000, log "
                              "000000000000004d\n"));
  EXPECT_THAT(text, HasSubstr("entry     3 of term 2, 40 bytes\n"));
  EXPECT_THAT(text, HasSubstr("state     commit 2, term 2, vote 1\n"));
  EXPECT_THAT(text, EndsWith(Conclusion(report) + "\n"));
  const nlohmann::json json = Json();
  EXPECT_EQ(json["verdict"], "intact");
  EXPECT_EQ(json["segments"][0]["file"], kFirst);
  EXPECT_EQ(json["segments"][0]["records"][0]["offset"], 0);
  EXPECT_FALSE(json.contains("at"));
}

TEST_F(LogReportTest, AWriteThatWasCutShortIsATornTail) {
  // Behind all that the log says was synced.
  const uint64_t end = std::filesystem::file_size(Segment());
  Write(end, std::string("\x50\0\0\0\0\0\0\0half", 12));
  const LogReport report = Report();
  EXPECT_EQ(report.verdict, LogVerdict::kTorn);
  EXPECT_EQ(Conclusion(report),
            "entries 1..3, the last of term 2; commit 2, term 2, vote 1: torn "
            "tail at " +
                std::string(kFirst) + ":" + std::to_string(end));
}

TEST_F(LogReportTest, AFlippedBitIsDamageAndWhatStandsBeforeItIsShown) {
  const uint64_t second = OffsetOf("2 of term 2");
  Write(second + 30, "y");
  const LogReport report = Report();
  EXPECT_EQ(report.verdict, LogVerdict::kDamaged);
  EXPECT_EQ(report.offset, second);
  EXPECT_EQ(report.last, 1u);
  EXPECT_THAT(
      Conclusion(report),
      HasSubstr("entries 1..1, the last of term 2; commit 0, term 0, vote 0: "
                "before the "
                "damage\ndamaged at " +
                std::string(kFirst) + ":" + std::to_string(second) + ": "));
  EXPECT_THAT(Text(), HasSubstr("entry     1 of term 2"));
  const nlohmann::json json = Json();
  EXPECT_EQ(json["at"]["offset"], second);
  // A state behind it says that.
  EXPECT_EQ(json["at"]["below_commit"], true);
}

TEST_F(LogReportTest, ADamagedTailFileIsDamage) {
  std::ofstream(node_ + "/wal/tail") << "x";
  EXPECT_THAT(Conclusion(Report()),
              EndsWith("damaged at tail:0: it names no segment"));
  EXPECT_EQ(Report().last, 3u);
  EXPECT_FALSE(raft::wal::Log::Open(files_, node_ + "/wal", {}, 0));
}

TEST_F(LogReportTest, TheLossOfTheOnlySegmentIsDamage) {
  std::filesystem::remove(Segment());
  EXPECT_THAT(Text(), HasSubstr("\ndamaged at " + std::string(kFirst) + ":0"));
}

TEST_F(LogReportTest, ALogThatANodeHasLockedIsShown) {
  raft::durable::PosixFileSystem node;
  auto opened = raft::wal::Log::Open(node, node_ + "/wal", {}, 0);
  ASSERT_TRUE(opened.has_value()) << opened.error().detail;
  EXPECT_EQ(
      Conclusion(Report()),
      "entries 1..3, the last of term 2; commit 2, term 2, vote 1: intact");
  opened->log.Abandon();
}

TEST_F(LogReportTest, MetadataSayWhoseLogItIs) {
  std::filesystem::remove_all(node_ + "/wal");
  auto log = raft::wal::Log::Create(files_, node_ + "/wal",
                                    {.preallocate = false},
                                    {.metadata = "node 1"});
  ASSERT_TRUE(log.has_value()) << log.error().detail;
  log->Abandon();
  EXPECT_THAT(Text(), HasSubstr("metadata  6 bytes: node 1\n"));
}

TEST_F(LogReportTest, WhoTheMembersAreAtASnapshotIsSaidWhereItIsRecorded) {
  auto opened = raft::wal::Log::Open(files_, node_ + "/wal", {}, 0);
  ASSERT_TRUE(opened.has_value()) << opened.error().detail;
  raft::ConfState members;
  members.voters = {1, 2};
  members.learners = {4};
  members.voters_outgoing = {2, 3};
  members.learners_next = {3};
  members.auto_leave = true;
  ASSERT_TRUE(opened->log.AppendSnapshot({1, 2, {}}).has_value());
  ASSERT_TRUE(opened->log.AppendSnapshot({2, 2, members}).has_value());
  ASSERT_TRUE(opened->log.Close().has_value());
  const std::string text = Text();
  EXPECT_THAT(text, HasSubstr("snapshot  up to entry 1 of term 2\n"));
  EXPECT_THAT(
      text, HasSubstr("snapshot  up to entry 2 of term 2, voters 1 2, outgoing "
                      "voters 2 3, learners 4, next learners 3, auto-leave\n"));
}

TEST_F(LogReportTest, NothingIsWritten) {
  Write(std::filesystem::file_size(Segment()), "torn");
  const auto before = std::filesystem::last_write_time(Segment());
  Report();
  EXPECT_EQ(std::filesystem::last_write_time(Segment()), before);
  const auto names = files_.List(node_ + "/wal");
  EXPECT_EQ(*names, (std::vector<std::string>{kFirst, "synced", "tail"}));
}

TEST_F(LogReportTest, WhatIsNotTheLogsIsNamed) {
  std::ofstream(node_ + "/wal/notes.txt") << "mine";
  EXPECT_EQ(Report().unread, std::vector<std::string>{"notes.txt"});
}

// A log of several segments, an entry in each.
class SegmentsTest : public LogReportTest {
 protected:
  void SetUp() override {
    LogReportTest::SetUp();
    std::filesystem::remove_all(node_ + "/wal");
    auto log = raft::wal::Log::Create(
        files_, node_ + "/wal", {.segment_bytes = 1, .preallocate = false}, {});
    ASSERT_TRUE(log.has_value()) << log.error().detail;
    for (raft::Index index = 1; index <= 4; ++index) {
      const std::vector<raft::Entry> entries = {
          {.term = 2, .index = index, .data = {}, .type = {}}};
      const raft::HardState state = {.term = 2, .vote = 1, .commit = index};
      ASSERT_TRUE(log->Append(entries, &state).has_value());
    }
    names_ = log->segments();
    ASSERT_TRUE(log->Close().has_value());
  }
  void Remove(size_t position) {
    std::filesystem::remove(node_ + "/wal/" + FileName(names_[position]));
  }
  std::vector<raft::wal::SegmentName> names_;
};

TEST_F(SegmentsTest, AMissingSegmentIsDamageBehindTheOneBeforeIt) {
  Remove(2);
  const LogReport report = Report();
  EXPECT_EQ(report.verdict, LogVerdict::kDamaged);
  EXPECT_EQ(report.last, 2u) << "what stands before it is shown";
  EXPECT_EQ(report.file, FileName(names_[1]));
  EXPECT_EQ(report.segments.size(), 2u);
  EXPECT_THAT(report.why, HasSubstr("segment 2 is missing"));
  EXPECT_TRUE(report.below_commit) << "the last segment says so";
  EXPECT_EQ(Json()["segments"].size(), 2);
}

TEST_F(SegmentsTest, ASegmentThatGoesWhileTheyAreShownIsNamed) {
  const LogReport report = Report();
  ASSERT_EQ(report.segments.size(), 5u);
  std::string text;
  const auto shown = ShowLog(files_, report, [&](std::string_view piece) {
    if (text.empty()) Remove(3);
    text += piece;
  });
  ASSERT_FALSE(shown.has_value());
  EXPECT_THAT(shown.error().detail, HasSubstr(FileName(names_[3])));
  EXPECT_THAT(text, HasSubstr("3 of term 2"));
}

TEST_F(SegmentsTest, AMissingLastSegmentIsDamageToo) {
  Remove(4);
  EXPECT_THAT(Report().why, HasSubstr("the file `tail` names it"));
}

TEST_F(SegmentsTest, ALogWithoutItsBeginningIsDamaged) {
  Remove(0);
  Remove(1);
  const LogReport report = Report();
  EXPECT_EQ(report.verdict, LogVerdict::kDamaged);
  EXPECT_THAT(report.why, HasSubstr("records no snapshot that covers"));
}

TEST_F(LogReportTest, ADirectoryWithoutALogIsAnError) {
  const std::string empty = node_ + "/empty";
  std::filesystem::create_directory(empty);
  const auto report = ReportOn(files_, empty, "");
  ASSERT_FALSE(report.has_value());
  EXPECT_THAT(report.error().detail,
              HasSubstr("the directory contains no log"));
  EXPECT_THAT(ReportOn(files_, node_ + "/none", "").error().detail,
              HasSubstr("none: No such file or directory"));
}

}  // namespace
}  // namespace harness
