#include "harness/run/watched_trace.h"

#include "harness/strategy/bytes.h"
#include "harness/trace/files.h"

namespace harness {

raft::Result<Trace> ReadWatchedTrace(const std::string& path,
                                     const OpenBackend& node,
                                     Watchdog& watchdog,
                                     std::string_view activity,
                                     std::string_view command,
                                     std::optional<double> limit_seconds) {
  constexpr uint64_t kActionBytesMin = 16;  // In a trace file.
  const auto watch = [&](uint64_t actions) {
    watchdog.Watch(activity, command,
                   limit_seconds.value_or(DefaultWatchdogSeconds(actions)));
  };
  const auto bytes = ReadFile(path);
  if (!bytes) return std::unexpected(bytes.error());
  watch(bytes->size() / kActionBytesMin);
  raft::Result<Trace> trace = ParseTraceOrBytes(*bytes, path, node);
  if (trace) watch(trace->actions.size());
  return trace;
}

}  // namespace harness
