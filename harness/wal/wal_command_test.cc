// Runs `raftproof wal` on directories as etcd and kv_server lay them out.
#include "harness/wal/wal_command.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <CLI/CLI.hpp>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>
#include <vector>

#include "raft/base/payload.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/durable/wal/log.h"
#include "raft/types.h"

namespace harness {
namespace {

namespace fs = std::filesystem;
using ::testing::HasSubstr;
using ::testing::Not;

constexpr const char* kSegment = "0000000000000000-0000000000000000.wal";

class WalCommandTest : public ::testing::Test {
 protected:
  void SetUp() override {
    root_ = ::testing::TempDir() + "wal_command";
    fs::remove_all(root_);
    fs::create_directory(root_);
  }

  // Writes 7 committed entries, and returns the path of the segment.
  std::string WriteLog(const std::string& directory,
                       const std::string& metadata = "") {
    const std::string path = root_ + "/" + directory;
    fs::create_directories(fs::path(path).parent_path());
    raft::durable::PosixFileSystem files;
    auto log =
        raft::wal::Log::Create(files, path, {.preallocate = false, .number = 7},
                               {.metadata = metadata});
    EXPECT_TRUE(log.has_value()) << log.error().detail;
    for (raft::Index index = 1; index <= 7; ++index) {
      const std::vector<raft::Entry> entries = {
          {.term = 2,
           .index = index,
           .data = raft::Payload("entry-" + std::to_string(index)),
           .type = {}}};
      const raft::HardState state = {
          .term = 2, .vote = 0x8e9e05c52164694d, .commit = index};
      EXPECT_TRUE(log->Append(entries, &state).has_value());
    }
    EXPECT_TRUE(log->Close().has_value());
    return path + "/" + kSegment;
  }

  static void DamageEntry4(const std::string& segment) {
    std::ifstream in(segment);
    std::string bytes(std::istreambuf_iterator<char>(in), {});
    bytes[bytes.find("entry-4")] = 'X';
    std::ofstream(segment) << bytes;
  }

  // Returns the exit code, and sets `output_`.
  int Wal(const std::string& arguments) {
    CLI::App app;
    int exit_code = -1;
    AddWalCommand(app, exit_code);
    ::testing::internal::CaptureStdout();
    ::testing::internal::CaptureStderr();
    app.parse("wal " + arguments);
    output_ = ::testing::internal::GetCapturedStdout();
    output_ += ::testing::internal::GetCapturedStderr();
    return exit_code;
  }

  std::string root_;
  std::string output_;
};

TEST_F(WalCommandTest, FindsEveryMemberWhateverItsLayout) {
  WriteLog("kv-1/log");
  WriteLog("a.etcd/member/wal");
  WriteLog("hosts/b/var/lib/etcd/member/wal");
  // Text logs are no write-ahead log, and hide none.
  fs::create_directory(root_ + "/log");
  std::ofstream(root_ + "/log/etcd.log") << "started";
  EXPECT_EQ(Wal("verify " + root_), 0) << output_;
  EXPECT_THAT(output_, HasSubstr("hosts/b/var/lib/etcd/member/wal: entries"));
  DamageEntry4(WriteLog("c.etcd/member/wal"));
  EXPECT_EQ(Wal("verify " + root_), 1) << output_;
  WriteLog("wal");
  EXPECT_EQ(Wal("verify " + root_), 1) << output_;
}

TEST_F(WalCommandTest, AMemberWithoutItsLogIsAnError) {
  WriteLog("a.etcd/member/wal");
  fs::create_directories(root_ + "/b.etcd/member/snap");
  EXPECT_EQ(Wal("verify " + root_), 2);
  EXPECT_THAT(output_, HasSubstr("b.etcd/member"));
}

TEST_F(WalCommandTest, TakesSeveralPaths) {
  WriteLog("a/wal");
  DamageEntry4(WriteLog("b/wal"));
  EXPECT_EQ(Wal("verify " + root_ + "/b " + root_ + "/a"), 1);
  EXPECT_THAT(output_, HasSubstr("/a/wal: entries 1..7"));
  EXPECT_THAT(output_, HasSubstr("/b/wal: entries 1..3"));
  EXPECT_EQ(Wal("verify " + root_ + "/none " + root_ + "/a"), 2);
  EXPECT_THAT(output_, HasSubstr("/a/wal: entries 1..7"));
}

TEST_F(WalCommandTest, TakesOneSegmentUnderAnyName) {
  const std::string segment = WriteLog("a/wal");
  const std::string copy = root_ + "/copy.wal";
  fs::copy_file(segment, copy);
  for (const std::string& file : {segment, copy}) {
    EXPECT_EQ(Wal(file), 0) << output_;
    EXPECT_THAT(output_, HasSubstr("entry     7 of term 2"));
    EXPECT_EQ(Wal("--json " + file), 0) << output_;
    DamageEntry4(file);
    EXPECT_EQ(Wal("verify " + file), 1);
    EXPECT_THAT(output_, HasSubstr("committed entries follow the damage"));
  }
}

TEST_F(WalCommandTest, VerifyReportsFoldersBelowItsDepthLimit) {
  WriteLog("1/2/3/4/5/6/7/8/wal");
  fs::create_directory(root_ + "/1/2/3/4/5/6/7/8/snap");
  EXPECT_EQ(Wal("verify " + root_), 0) << output_;
  DamageEntry4(WriteLog("1/2/3/4/5/6/7/other/9/wal"));
  EXPECT_EQ(Wal("verify " + root_), 2);
  EXPECT_THAT(output_, HasSubstr("were not searched"));
  EXPECT_THAT(output_, HasSubstr("7/other/9"));
  EXPECT_THAT(output_, HasSubstr("intact"));
  EXPECT_EQ(Wal("verify " + root_ + "/1"), 1) << output_;
}

TEST_F(WalCommandTest, VerifyReportsADamagedSnapshot) {
  WriteLog("member/wal");
  fs::create_directory(root_ + "/member/snap");
  EXPECT_EQ(Wal("verify " + root_), 0);
  EXPECT_THAT(output_, Not(HasSubstr("snapshot")));
  std::ofstream(root_ + "/member/snap/0000000000000002-0000000000000005.snap")
      << "not a snapshot";
  for (const char* path : {"", "/member", "/member/wal"}) {
    EXPECT_EQ(Wal("verify " + root_ + path), 0);
    EXPECT_THAT(output_, HasSubstr("the newest snapshot is damaged")) << path;
  }
}

TEST_F(WalCommandTest, CutCountsTheCommittedEntriesBehindTheDamage) {
  DamageEntry4(WriteLog("a.etcd/member/wal"));
  EXPECT_EQ(Wal("cut " + root_ + "/a.etcd --after 3 --to " + root_ + "/new"), 0)
      << output_;
  EXPECT_THAT(output_, HasSubstr("omits committed entries, up to index 7 "
                                 "(4 entries, 4 to 7)"));
}

TEST_F(WalCommandTest, PrintsIdsInHexadecimal) {
  WriteLog("wal", "\x08\xab\x01\x10\xcd\x01");
  EXPECT_EQ(Wal(root_), 0);
  EXPECT_THAT(output_, HasSubstr("vote 8e9e05c52164694d: intact"));
  EXPECT_THAT(output_, HasSubstr("node ab, cluster cd"));
  EXPECT_EQ(Wal("--json " + root_), 0);
  EXPECT_THAT(output_, HasSubstr(R"("vote":10276657743932975437,)"));
  EXPECT_THAT(output_, HasSubstr(R"("vote_hex":"8e9e05c52164694d")"));
}

}  // namespace
}  // namespace harness
