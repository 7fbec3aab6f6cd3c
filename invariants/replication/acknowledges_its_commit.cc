// Who is sent what it has committed already, or a snapshot, acknowledges its
// commit index: no less, and not what the leader may not have (etcd).
#include <fmt/format.h>

#include "invariants/checks.h"

namespace invariants {

std::optional<Violation> AcknowledgesItsCommit(const Step& step,
                                               const Ghost& /*ghost*/) {
  if (!step.delivered || !step.before.up ||
      step.delivered->term != step.after.term) {
    return std::nullopt;
  }
  const raft::MessageType type = step.delivered->type;
  const bool snapshot = type == raft::MessageType::kSnap;
  const bool known = type == raft::MessageType::kApp &&
                     step.delivered->index < step.before.commit;
  if (!snapshot && !known) return std::nullopt;
  for (const raft::Message& message : step.sent) {
    if (message.type != raft::MessageType::kAppResp ||
        message.to != step.delivered->from) {
      continue;
    }
    if (!message.reject && message.index == step.after.commit) continue;
    return Violation{
        "acknowledges_its_commit",
        fmt::format("node {} has commit index {} but {} index {} in its "
                    "response to node {} after {}",
                    step.node, step.after.commit,
                    message.reject ? "refused" : "acknowledged", message.index,
                    message.to, snapshot ? "a snapshot" : "an append"),
        fmt::format("{}.{}", message.reject ? "rejected" : "wrong_index",
                    snapshot ? "snapshot" : "append")}
        .About(message);
  }
  return std::nullopt;
}

}  // namespace invariants
