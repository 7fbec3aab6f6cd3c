// A full disk cuts a write of the log short, and then the power fails.
#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_set>
#include <utility>
#include <vector>

#include "harness/durable/crash_states.h"
#include "harness/world/disk/sim_file_system.h"
#include "raft/base/fingerprint.h"
#include "raft/durable/wal/log.h"
#include "raft/types.h"

namespace harness {
namespace {

using raft::wal::Log;

constexpr std::string_view kSegment =
    "log/0000000000000000-0000000000000000.wal";

// Cuts the next write short. With `repeats`, it then makes the whole write, as
// ReserveFileSystem does after it has released space.
class CuttingFileSystem final : public SimFileSystem {
 public:
  Result<void> Write(FileHandle file, uint64_t offset,
                     std::string_view bytes) override {
    if (cut != 0 && cut < bytes.size()) {
      SetFault({.short_bytes = std::exchange(cut, 0)});
      Result<void> written = SimFileSystem::Write(file, offset, bytes);
      if (!repeats) return written;
    }
    return SimFileSystem::Write(file, offset, bytes);
  }

  uint64_t cut = 0;
  bool repeats = false;
};

std::vector<raft::Entry> EntriesOf(const std::vector<std::string>& commands) {
  std::vector<raft::Entry> entries;
  entries.reserve(commands.size());
  for (const std::string& command : commands) {
    entries.push_back({1, entries.size() + 1, raft::Payload(command)});
  }
  return entries;
}

// The first entry is durable, and the write of the others is cut at each byte.
// Most cuts leave some of the same states; `checked` has their fingerprints.
testing::AssertionResult SurvivesEveryCut(
    const raft::wal::LogOptions& options, bool repeats,
    const std::vector<raft::Entry>& entries,
    std::unordered_set<uint64_t>& checked) {
  CuttingFileSystem before;
  before.repeats = repeats;
  Log log = Log::Create(before, "log", options, {}).value();
  const raft::HardState state = {.term = 1, .commit = 1};
  log.Append({entries.data(), 1}, &state).value();
  log.Sync().value();
  for (uint64_t cut = 1;; ++cut) {
    CuttingFileSystem files = before;
    files.cut = cut;
    (void)Log(log, files).Append(std::span(entries).subspan(1), &state);
    if (files.cut != 0) return testing::AssertionResult(cut > 50);
    std::string wrong;
    ForEachCrashState(files, [&](SimFileSystem& crashed) {
      raft::Fingerprint fingerprint;
      crashed.AddTo(fingerprint);
      if (!checked.insert(fingerprint.Get()).second) return true;
      const auto opened = Log::Open(crashed, "log", options, 0);
      if (!opened) {
        wrong = opened.error().Text();
        return false;
      }
      if (opened->contents.last_index() == 0) wrong = "entry 1 is lost";
      for (const raft::Entry& entry : opened->contents.entries()) {
        if (entry != entries.at(entry.index - 1)) wrong = "an entry differs";
      }
      return wrong.empty();
    });
    if (!wrong.empty()) {
      return testing::AssertionFailure() << "cut at " << cut << ": " << wrong;
    }
  }
}

raft::wal::LogOptions Options(bool preallocate) {
  raft::wal::LogOptions options;
  options.segment_bytes = 4096;
  options.preallocate = preallocate;
  options.number = 77;
  return options;
}

// The sizes move the end of a sector through every field of the records.
TEST(ShortWrites, TheLogOpensInEveryCrashState) {
  for (const bool preallocate : {false, true}) {
    for (size_t first = 200; first < 400; first += 8) {
      for (const size_t second : {20, 23, 26, 590}) {
        std::unordered_set<uint64_t> checked;
        for (const bool repeats : {false, true}) {
          ASSERT_TRUE(SurvivesEveryCut(
              Options(preallocate), repeats,
              EntriesOf({std::string(first, 'a'), std::string(second, 'b')}),
              checked))
              << preallocate << repeats << " " << first << " " << second;
        }
      }
    }
  }
}

TEST(ShortWrites, ZerosInACommandDoNotExcuseAFlippedBit) {
  SimFileSystem files;
  Log log = Log::Create(files, "log", Options(true), {}).value();
  const std::string command =
      std::string(300, 'a') + std::string(300, '\0') + std::string(100, 'b');
  log.Append(EntriesOf({command}), nullptr).value();
  log.Sync().value();
  files.Kill();
  const size_t begin = files.Bytes(kSegment).find(command);
  ASSERT_EQ(files.Bytes(kSegment).substr(500, 12), std::string(12, '\0'));
  for (size_t at = begin - 20; at < begin + command.size() + 5; ++at) {
    SimFileSystem damaged = files;
    damaged.FlipBit(kSegment, at, static_cast<int>(at % 8));
    EXPECT_FALSE(Log::Open(damaged, "log", Options(true), 0)) << at;
  }
}

}  // namespace
}  // namespace harness
