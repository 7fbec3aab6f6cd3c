// Schedules in files, as traces or as bytes.
#include <fmt/format.h>

#include <cstdio>

#include "harness/strategy/bytes.h"
#include "harness/strategy/schedule/schedule.h"
#include "harness/trace/files.h"

namespace harness {
namespace {

raft::Result<Trace> FromSegments(std::string_view text, const std::string& path) {
  const raft::Result<Schedule> schedule = ParseSchedule(text);
  if (!schedule || schedule->cluster.is_node()) {
    return raft::Fail(
        raft::ErrorCode::kBadBytes,
        fmt::format("{}: {}", path,
                    schedule ? "an input of the threaded node; give it to its "
                               "fuzzer, which writes a trace"
                             : schedule.error().Text()));
  }
  if (schedule->version != kFingerprintVersion) {
    fmt::print(stderr,
               "{}: written with fingerprint version {}, so its seeds may give "
               "another run in version {}\n",
               path, schedule->version, kFingerprintVersion);
  }
  return ActionsOf(*schedule);
}

}  // namespace

Trace FromBytes(std::string_view bytes) {
  return ActionsOf(ExplicitSchedule(bytes));
}

raft::Result<Trace> ReadTraceOrBytes(const std::string& path) {
  const auto bytes = ReadFile(path);
  if (!bytes) return std::unexpected(bytes.error());
  return ParseTraceOrBytes(*bytes, path);
}

raft::Result<Trace> ParseTraceOrBytes(const std::string& bytes,
                                      const std::string& path) {
  if (IsScheduleText(bytes)) return FromSegments(bytes, path);
  raft::Result<Trace> trace = ParseTrace(bytes);
  if (trace) return trace;
  const auto refuse = [&path](std::string_view why) {
    return raft::Fail(raft::ErrorCode::kBadBytes,
                      fmt::format("{}: {}", path, why));
  };
  if (const std::string_view kind = KnownKind(bytes); !kind.empty()) {
    return refuse(fmt::format("the file is {}, not a trace", kind));
  }
  if (path.ends_with(".textproto") || IsMeantAsTrace(bytes)) {
    return refuse(trace.error().Text());
  }
  if (bytes.size() > kScheduleMost) {
    return refuse(
        fmt::format("not a trace, and too large for a fuzzer input ({} bytes; "
                    "the limit is {})",
                    bytes.size(), kScheduleMost));
  }
  trace = FromBytes(bytes);
  fmt::print(stderr, "{}: read as a fuzzer input with {} actions\n", path,
             trace->actions.size());
  return trace;
}

}  // namespace harness
