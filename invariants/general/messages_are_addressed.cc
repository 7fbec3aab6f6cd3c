// Every message has a real sender and a real addressee. A forwarded message
// goes to the leader and keeps its first sender.
#include <fmt/format.h>

#include "invariants/checks.h"
#include "invariants/reason.h"
#include "raft/describe/name.h"

namespace invariants {
namespace {

bool IsForwarded(raft::MessageType type) {
  return type == raft::MessageType::kProp ||
         type == raft::MessageType::kReadIndex ||
         type == raft::MessageType::kTransferLeader;
}

Reason WrongAddress(const Step& step, const raft::Message& message) {
  const auto exists = [&](raft::NodeId id) {
    return id != raft::kNone && id <= step.cluster_size;
  };
  if (!exists(message.to) || message.to == step.node) {
    return {"no_addressee", "the addressee is not another node"};
  }
  if (!IsForwarded(message.type)) {
    if (message.from == step.node) return {};
    return {"wrong_sender", "it must name itself as the sender"};
  }
  if (!exists(message.from)) return {"no_sender", "the sender is not a node"};
  // In other I/O modes the message may be older than the step.
  if (!step.atomic || !step.after.up) return {};
  if (message.to != step.after.lead) {
    return {"not_to_leader", "the addressee is not its leader"};
  }
  // The sender of a transfer request is the node that is to become leader.
  if (!step.delivered && message.type == raft::MessageType::kTransferLeader) {
    return {};
  }
  if (message.from == (step.delivered ? step.delivered->from : step.node)) {
    return {};
  }
  return {"sender_changed", "another node sent the message first"};
}

}  // namespace

std::optional<Violation> MessagesAreAddressed(const Step& step,
                                              const Ghost& /*ghost*/) {
  if (!step.extended) return std::nullopt;
  for (const raft::Message& message : step.sent) {
    const Reason wrong = WrongAddress(step, message);
    if (wrong.key.empty()) continue;
    return Violation{"messages_are_addressed",
                     fmt::format("node {} sent a {} from {} to {}, but {}",
                                 step.node, raft::Name(message.type),
                                 message.from, message.to, wrong.text),
                     fmt::format("{}.{}", wrong.key, raft::Name(message.type))}
        .About(message);
  }
  return std::nullopt;
}

}  // namespace invariants
