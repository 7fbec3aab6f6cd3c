// What is shown and copied of a log that is longer than the memory for it.
#include <gtest/gtest.h>

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/wal/log_cut.h"
#include "harness/wal/log_report.h"
#include "harness/wal/show_log.h"
#include "raft/base/error.h"
#include "raft/base/held_memory.h"
#include "raft/base/payload.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/durable/wal/log.h"
#include "raft/types.h"

namespace harness {
namespace {

constexpr raft::Index kLast = 1200;
constexpr size_t kEntryBytes = 64 << 10;  // 75 MB together.
constexpr size_t kMemoryMax = 25 << 20;

class LongLogsTest : public ::testing::Test {
 protected:
  void SetUp() override {
    std::filesystem::remove_all(folder_);
    std::filesystem::create_directory(folder_);
    auto log = raft::wal::Log::Create(
        files_, folder_ + "/wal",
        {.segment_bytes = 1 << 20, .preallocate = false}, {});
    ASSERT_TRUE(log.has_value()) << log.error().detail;
    const raft::Payload data(std::string(kEntryBytes, 'x'));
    for (raft::Index index = 1; index <= kLast; ++index) {
      const std::vector<raft::Entry> entries = {
          {.term = 1, .index = index, .data = data, .type = {}}};
      const raft::HardState state = {.term = 1, .vote = 1, .commit = index};
      ASSERT_TRUE(log->Append(entries, &state).has_value());
    }
    ASSERT_TRUE(log->Close().has_value());
    held_.emplace();
  }
  void TearDown() override { std::filesystem::remove_all(folder_); }
  void ExpectLittleMemory() const { EXPECT_LT(held_->most(), kMemoryMax); }

  std::string folder_ = ::testing::TempDir() + "long_logs";
  raft::durable::PosixFileSystem files_{/*syncs=*/false};
  std::optional<raft::HeldMemory> held_;  // From when there is a log.
};

TEST_F(LongLogsTest, AreShownInLittleMemory) {
  const auto report = ReportOn(files_, folder_, "");
  ASSERT_TRUE(report.has_value()) << report.error().detail;
  size_t pieces = 0;
  const Printer count = [&](std::string_view) { ++pieces; };
  ASSERT_TRUE(ShowLog(files_, *report, count).has_value());
  EXPECT_GT(pieces, 2 * kLast) << "an entry and a state in each save";
  ASSERT_TRUE(ShowLogAsJson(files_, *report, count).has_value());
  ExpectLittleMemory();
}

TEST_F(LongLogsTest, AreCopiedInLittleMemory) {
  const auto cut = CutLog(files_, {.directory = folder_ + "/wal",
                                   .snapshots = "",
                                   .after = kLast - 1,
                                   .to = folder_ + "/copy",
                                   .number = 5});
  ASSERT_TRUE(cut.has_value()) << cut.error().detail;
  ExpectLittleMemory();
  const auto copy = ReportOn(files_, folder_ + "/copy", "");
  ASSERT_TRUE(copy.has_value()) << copy.error().detail;
  EXPECT_EQ(Conclusion(*copy),
            "entries 1..1199, the last of term 1; commit 1199, term 1, vote 0: "
            "intact");
}

}  // namespace
}  // namespace harness
