// Only who leads a term tells a node to campaign for the next one, and only one
// that votes; and who says that it was told so was (Raft thesis §3.10).
// What is told and asked is judged by what leaders have sent (Ghost::asked) and
// by what was delivered (NodeMemory::told). Who votes, by the leader's state
// machine, before the step or after it: a change may have been applied after
// the message was made.
#include <fmt/format.h>

#include <algorithm>
#include <string>

#include "invariants/checks.h"
#include "invariants/reason.h"
#include "invariants/remember.h"
#include "raft/describe/name.h"

namespace invariants {
namespace {

using raft::MessageType;

bool Votes(raft::NodeId id, const raft::ConfState* members) {
  if (members == nullptr) return false;
  return std::ranges::find(members->voters, id) != members->voters.end() ||
         std::ranges::find(members->voters_outgoing, id) !=
             members->voters_outgoing.end();
}

// What is wrong with a node's order to another one to campaign.
Reason WrongOrder(const raft::Message& order, const Step& step,
                  const Ghost& ghost) {
  const bool leads =
      ghost.LeaderOf(order.term) == step.node ||
      (BecameLeader(step) && order.term == step.after.term);
  if (!leads) {
    return {"sender_not_leader",
            "but the sender is not the leader of that term"};
  }
  // Elsewhere the change may have been made since the message was.
  if (!step.atomic || Votes(order.to, step.membership_before) ||
      Votes(order.to, step.membership)) {
    return {};
  }
  return {"target_not_voter", "but the target is not a voter"};
}

// What is wrong with a vote request that says that it was told.
Reason WrongRequest(const raft::Message& request, const Step& step,
                    const Ghost& ghost) {
  if (request.type != MessageType::kVote) {
    return {"pre_vote", "but a transfer must skip pre-vote"};
  }
  const raft::Term asked_in = request.term - 1;
  if (!ghost.HasAsked(asked_in, step.node)) {
    return {
        "never_requested",
        fmt::format("but no leader of term {} started a transfer to the sender",
                    asked_in)};
  }
  const raft::Term told =
      IsTold(step, ghost) ? step.delivered->term : step.memory->told;
  // Elsewhere it may have been told again since it made the message.
  const bool was = step.atomic ? IsTold(step, ghost) && told == asked_in
                               : told >= asked_in;
  if (was) return {};
  return {"request_not_received",
          fmt::format("but the sender received no MsgTimeoutNow in term {}",
                      asked_in)};
}

}  // namespace

std::optional<Violation> TransfersAreAskedFor(const Step& step,
                                              const Ghost& ghost) {
  for (const raft::Message& message : step.sent) {
    Reason wrong;
    std::string_view what;
    if (message.type == MessageType::kTimeoutNow) {
      what = "to transfer leadership";
      wrong = WrongOrder(message, step, ghost);
    } else if ((message.type == MessageType::kVote ||
                message.type == MessageType::kPreVote) &&
               message.context.view() == kTransferContext) {
      what = "as part of a leadership transfer";
      wrong = WrongRequest(message, step, ghost);
    }
    if (wrong.key.empty()) continue;
    return Violation{
        "transfers_are_asked_for",
        fmt::format("node {} sent node {} a {} of term {} {}, {}", step.node,
                    message.to, raft::Name(message.type), message.term, what,
                    wrong.text),
        fmt::format("{}.{}", wrong.key, raft::Name(message.type))}
        .About(message);
  }
  return std::nullopt;
}

}  // namespace invariants
