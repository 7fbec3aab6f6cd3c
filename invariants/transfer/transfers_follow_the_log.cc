// A leader sends MsgTimeoutNow only to a node that has acknowledged its whole
// log, and as soon as that node has (Raft thesis §3.10). Checked in the atomic
// I/O mode, where a message leaves in the step that causes it.
#include <fmt/format.h>

#include <algorithm>

#include "invariants/checks.h"
#include "invariants/remember.h"

namespace invariants {
namespace {

// The highest index that `id` had acknowledged before the step.
// match_is_acknowledged ties the match index to the delivered responses.
raft::Index AcknowledgedBefore(const Step& step, raft::NodeId id) {
  const auto peer = std::ranges::find(step.peers_before, id, &PeerView::id);
  return peer == step.peers_before.end() ? 0 : peer->match;
}

raft::Index AcknowledgedAfter(const Step& step, raft::NodeId id) {
  return std::max(AcknowledgedBefore(step, id),
                  AcknowledgedIn(step, id).value_or(0));
}

}  // namespace

std::optional<Violation> TransfersFollowTheLog(const Step& step,
                                               const Ghost& /*ghost*/) {
  if (!step.extended || !step.atomic || step.peers_before.empty())
    return std::nullopt;
  const raft::NodeId target = step.after.transferee;
  bool told_target = false;
  for (const raft::Message& message : step.sent) {
    if (message.type != raft::MessageType::kTimeoutNow) continue;
    told_target |= message.to == target;
    const raft::Index acknowledged = AcknowledgedAfter(step, message.to);
    if (acknowledged >= step.before.last_index) continue;
    return Violation{
        "transfers_follow_the_log",
        fmt::format("leader {} sent MsgTimeoutNow to node {}, which has "
                    "acknowledged only index {} of {}",
                    step.node, message.to, acknowledged,
                    step.before.last_index),
        "too_early"}
        .About(message);
  }
  if (target == raft::kNone || told_target) return std::nullopt;
  const raft::Index last = step.after.last_index;
  const bool was_due = step.before.transferee == target &&
                       AcknowledgedBefore(step, target) >= last;
  if (was_due || AcknowledgedAfter(step, target) < last) return std::nullopt;
  return Violation{
      "transfers_follow_the_log",
      fmt::format("leader {} is transferring leadership to node {}, which has "
                  "acknowledged the whole log, but sent no MsgTimeoutNow",
                  step.node, target),
      "not_sent"};
}

}  // namespace invariants
