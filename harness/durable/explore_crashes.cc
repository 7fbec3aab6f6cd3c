// Explores every crash of all sequences of steps, as the tests do, within
// bounds of your choice:
//
//   bazel run --config=opt //harness/durable:explore_crashes -- 3 1024
//
// for sequences of three steps on segments of 1024 bytes. Exit code 1 if
// something is wrong, or if one of the things that are to be tried never was.
#include <charconv>
#include <cstdint>
#include <cstdio>
#include <optional>
#include <string>
#include <string_view>
#include <system_error>

#include "harness/durable/disk_crashes.h"
#include "harness/durable/log_crashes.h"
#include "harness/durable/log_steps.h"
#include "harness/flags/checked_output.h"
#include "raft/durable/disk_storage/disk_storage.h"
#include "raft/durable/wal/log.h"

namespace {

// One state in so many is also opened with a crash at each call of its
// recovery.
constexpr uint64_t kRecoveryEvery = 500;

std::optional<uint64_t> NumberOf(std::string_view text) {
  uint64_t number = 0;
  const char* const end = text.data() + text.size();
  const auto [rest, error] = std::from_chars(text.data(), end, number);
  if (error != std::errc() || rest != end || number == 0) return std::nullopt;
  return number;
}

// Prints what was tried and what is wrong; true if nothing is.
bool Report(const char* what, const std::string& counts, bool complete,
            const std::optional<std::string>& wrong) {
  std::printf("%s: %s\n", what, counts.c_str());
  if (!complete) std::printf("%s: the exploration is incomplete\n", what);
  if (wrong) std::printf("%s: %s\n", what, wrong->c_str());
  return complete && !wrong;
}

bool ExploreLog(int length, uint64_t segment_bytes) {
  harness::LogCrashes crashes({.segment_bytes = segment_bytes,
                               .number = 0x0123456789abcdef},
                              kRecoveryEvery);
  const auto wrong = crashes.Explore(harness::AllLogSteps(), length);
  const harness::LogCrashCounts& counts = crashes.counts();
  const bool complete = counts.holes > 0 && counts.edges > 0 &&
                        counts.cuts > 0 && counts.recoveries_twice > 0 &&
                        counts.reused > 0;
  return Report("log", TextOf(counts), complete, wrong);
}

bool ExploreStorage(int length, uint64_t segment_bytes) {
  raft::durable::DiskOptions options;
  options.log_directory = "d/wal";
  options.snapshot_directory = "d/snap";
  options.metadata = "node 1";
  options.snapshots_kept = 1;
  options.log.segment_bytes = segment_bytes;
  options.log.number = 0x0123456789abcdef;
  harness::DiskCrashes crashes(options, kRecoveryEvery);
  const auto wrong = crashes.Explore(harness::AllDiskSteps(), length);
  return Report("storage", TextOf(crashes.counts()),
                crashes.counts().recoveries_twice > 0, wrong);
}

}  // namespace

int main(int argc, char** argv) {
  harness::CheckOutputAtExit();
  const auto length = argc == 3 ? NumberOf(argv[1]) : std::nullopt;
  const auto segment_bytes = argc == 3 ? NumberOf(argv[2]) : std::nullopt;
  if (!length || !segment_bytes || *length < 2 || *length > 9) {
    std::fprintf(stderr, "usage: explore_crashes STEPS SEGMENT_BYTES (2 to 9 "
                         "steps, at least 1 byte)\n");
    return 2;
  }
  const bool log = ExploreLog(static_cast<int>(*length), *segment_bytes);
  const bool storage =
      ExploreStorage(static_cast<int>(*length), *segment_bytes);
  return log && storage ? 0 : 1;
}
