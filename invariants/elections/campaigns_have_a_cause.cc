// A node campaigns when it heard from no leader, voted for nobody and did not
// campaign for an election timeout, when a leader or an operator tells it to,
// or when its pre-votes were granted; never because somebody asks it for
// something. So in peace there is one campaign in an election timeout at most
// (Raft paper §5.2). Its time is that of the world, not its own timer.
#include <fmt/format.h>

#include <algorithm>

#include "invariants/checks.h"
#include "invariants/remember.h"
#include "raft/describe/name.h"

namespace invariants {
namespace {

using raft::MessageType;
using raft::Role;

// True if it asks for pre-votes once more.
bool AsksAgain(const Step& step) {
  return step.ticks != 0 && step.after.role == Role::kPreCandidate &&
         std::ranges::any_of(step.sent, [](const raft::Message& message) {
           return message.type == MessageType::kPreVote;
         });
}

bool HasCause(const Step& step, const Ghost& ghost) {
  if (step.ticks != 0) {
    return step.memory->timer + step.ticks >= step.election_tick;
  }
  if (step.Has(Event::kCampaignForced) || IsTold(step, ghost)) return true;
  // What else wins a pre-vote is the node's own one, when it is durable.
  return step.before.role == Role::kPreCandidate &&
         step.after.role != Role::kPreCandidate &&
         (!step.delivered ||
          (step.delivered->type == MessageType::kPreVoteResp &&
           !step.delivered->reject));
}

}  // namespace

std::optional<Violation> CampaignsHaveACause(const Step& step,
                                             const Ghost& ghost) {
  if (!step.before.up || !step.after.up ||
      !(Campaigns(step) || (AsksAgain(step) && step.atomic)) ||
      HasCause(step, ghost)) {
    return std::nullopt;
  }
  if (step.ticks != 0) {
    return Violation{
        "campaigns_have_a_cause",
        fmt::format("node {} started an election in term {} after {} ticks, "
                    "but its election timeout is {} ticks",
                    step.node, step.after.term, step.memory->timer + step.ticks,
                    step.election_tick),
        "before_timeout"};
  }
  return Violation{
      "campaigns_have_a_cause",
      fmt::format("node {} started an election in term {} {}", step.node,
                  step.after.term,
                  step.delivered
                      ? fmt::format("in response to {} of term {} from node {}",
                                    raft::Name(step.delivered->type),
                                    step.delivered->term, step.delivered->from)
                      : "without a timeout or a request"),
      step.delivered
          ? fmt::format("on_message.{}", raft::Name(step.delivered->type))
          : "no_input"};
}

}  // namespace invariants
