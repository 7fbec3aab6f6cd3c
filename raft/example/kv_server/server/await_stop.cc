#include "raft/example/kv_server/server/await_stop.h"

namespace kv {

raft::Result<void> AwaitStop(raft::Node& node,
                             std::chrono::milliseconds timeout,
                             raft::Logger& logger) {
  while (true) {
    const auto deadline = std::chrono::steady_clock::now() + timeout;
    raft::Result<void> stopped = node.Stop();
    // A failure other than the timeout is returned at once by the next call.
    if (stopped || std::chrono::steady_clock::now() < deadline) return stopped;
    Log(&logger, raft::LogLevel::kWarn, "still stopping: {}",
        stopped.error().Text());
  }
}

}  // namespace kv
