// Schedules in files, as traces or as bytes.
#include <fmt/format.h>

#include <cstdio>
#include <utility>

#include "harness/action/crash/isolation.h"
#include "harness/strategy/bytes.h"
#include "harness/strategy/schedule/schedule.h"
#include "harness/strategy/schedule/space.h"
#include "harness/trace/calls_input.h"
#include "harness/trace/files.h"
#include "harness/trace/replay.h"

namespace harness {
namespace {

// Only a run yields the actions. It is isolated, because a fuzzer also keeps the
// inputs that crash. The trace of such an input stays isolated.
raft::Result<Trace> DecodeByRunning(const Schedule& schedule,
                                    const OpenBackend& node) {
  const OpenBackend open = schedule.cluster.is_node() ? node : OpenCore;
  if (open == nullptr) {
    return raft::Fail(raft::ErrorCode::kBadBytes,
                      "this program does not run the threaded node");
  }
  const auto backend = open();
  if (!backend) return std::unexpected(backend.error());
  Cluster cluster = {schedule.cluster.setup, {}};
  cluster.settings.options = schedule.cluster.options;
  if (auto valid = (*backend)->Normalize(cluster); !valid) {
    return std::unexpected(valid.error());
  }
  SubjectSettings isolated;
  isolated.isolation_ms = DefaultHangMilliseconds();
  Applier applier;
  raft::Result<Played> played =
      ScheduleSpace(*backend, {}, isolated).Run(schedule, applier, nullptr);
  if (!played) return std::unexpected(played.error());
  Trace trace = std::move(played->trace);
  if (played->crashed && trace.violation) {
    Repeat(trace, SignatureOf(*trace.violation));
  } else {
    trace.isolation_ms = 0;
    trace.violation.reset();
  }
  trace.backend = nullptr;
  return trace;
}

raft::Result<Trace> FromSegments(std::string_view text, const std::string& path,
                                 const OpenBackend& node) {
  const raft::Result<Schedule> schedule = ParseSchedule(text);
  if (!schedule) return std::unexpected(schedule.error());
  if (schedule->version != kFingerprintVersion) {
    fmt::print(stderr,
               "{}: written with fingerprint version {}, so its seeds may give "
               "another run in version {}\n",
               path, schedule->version, kFingerprintVersion);
  }
  return DecodeByRunning(*schedule, node);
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
                                      const std::string& path,
                                      const OpenBackend& node) {
  if (IsCallsInput(bytes)) return ReadCallsInput(bytes, node);
  raft::Result<Trace> trace = IsScheduleText(bytes)
                                  ? FromSegments(bytes, path, node)
                                  : ParseTrace(bytes);
  if (trace) return trace;
  const auto refuse = [&path](std::string_view why) {
    return raft::Fail(raft::ErrorCode::kBadBytes,
                      fmt::format("{}: {}", path, why));
  };
  if (IsScheduleText(bytes)) return refuse(trace.error().Text());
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
  trace = DecodeByRunning(ExplicitSchedule(bytes), node);
  if (!trace) return refuse(trace.error().Text());
  fmt::print(stderr, "{}: read as a fuzzer input with {} actions\n", path,
             trace->actions.size());
  return trace;
}

}  // namespace harness
