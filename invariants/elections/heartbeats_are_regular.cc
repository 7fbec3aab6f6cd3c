// A leader sends every peer a heartbeat each heartbeat_tick ticks, and no tick
// in between sends one (Raft paper §5.2). Checked in the atomic I/O mode, where
// a message leaves in the step that causes it.
#include <fmt/format.h>

#include <algorithm>
#include <cstdint>

#include "invariants/checks.h"

namespace invariants {

std::optional<Violation> HeartbeatsAreRegular(const Step& step,
                                              const Ghost& /*ghost*/) {
  if (!step.extended || !step.atomic || step.ticks == 0 ||
      step.before.role != raft::Role::kLeader ||
      step.before.term != step.after.term) {
    return std::nullopt;
  }
  const uint64_t elapsed = step.memory->heartbeat_elapsed + step.ticks;
  const auto due = static_cast<int64_t>(elapsed / step.heartbeat_tick);
  for (const PeerView& peer : step.peers) {
    if (peer.id == step.node) continue;
    const int64_t sent =
        std::ranges::count_if(step.sent, [&](const raft::Message& message) {
          return message.type == raft::MessageType::kHeartbeat &&
                 message.to == peer.id;
        });
    if (sent == due) continue;
    return Violation{
        "heartbeats_are_regular",
        fmt::format("leader {} sent {} heartbeats to node {} in {} ticks, but "
                    "its heartbeat interval is {} ticks",
                    step.node, sent, peer.id, elapsed, step.heartbeat_tick),
        sent < due ? "late" : "early"};
  }
  return std::nullopt;
}

}  // namespace invariants
