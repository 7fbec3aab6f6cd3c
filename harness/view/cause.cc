#include "harness/view/cause.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>

#include "harness/action/host.h"
#include "harness/trace/replay.h"
#include "harness/view/words.h"
#include "raft/describe/name.h"

namespace harness {
namespace {

std::string MarkCall(const invariants::Violation& violation,
                     const Record& record, Frames& frames) {
  const uint64_t began = BeginningOfCall(violation, record);
  const auto step = std::ranges::find_if(
      frames.steps, [&](const ShownStep& one) { return one.actions >= began; });
  if (began == 0 || step == frames.steps.end()) return "";
  std::string text = violation.call.text;
  for (const ShownCall& call : frames.calls) {
    if (CommandNumber(call.client, call.sequence) != violation.call.command)
      continue;
    text = fmt::format("“{}” of client {}", call.text, call.client);
  }
  // Linearizability is checked only at the end of the run.
  if (violation.invariant != "linearizability") {
    frames.steps.back().mark =
        "violated by the call of step " + NumberOf(*step);
  }
  step->mark = "call at fault";
  return fmt::format("The call at fault is {}, which began at step {}.", text,
                     NumberOf(*step));
}

// Returns the message that the violation names, or else the one whose delivery
// made it true, or null.
const ShownMessage* FindMessage(const ShownViolation& violation,
                                const Frames& frames) {
  const invariants::MessageAtFault& named = violation.what.message;
  if (named.from == raft::kNone) {
    const ShownStep& step = frames.steps[violation.step];
    const bool is_alone =
        !frames.can(Capability::kInputQueue) ||
        (violation.step > 0 && step.touched.size() == 1 &&
         !frames.At(violation.step - 1, step.touched.front()).has_input);
    const bool delivers =
        step.action.verb == Verb::kDeliver && !step.ended.empty();
    return delivers && is_alone && violation.what.invariant != "progress"
               ? &frames.messages[step.ended.front()]
               : nullptr;
  }
  const ShownMessage* found = nullptr;
  for (const ShownMessage& one : frames.messages) {
    // The label of a heartbeat response has no index.
    if (one.from != named.from || one.to != named.to ||
        one.type != named.type || one.term != named.term ||
        (one.index != named.index && one.index != 0))
      continue;
    if (named.is_trigger ? one.fate == Fate::kDelivered &&
                               (found == nullptr || one.ended > found->ended)
                         : one.sent == violation.step) {
      found = &one;
    }
  }
  return found;
}

// A leader's belief about a follower goes back to the first acknowledgement of
// that index in its term.
std::string MarkAcknowledgement(const invariants::MessageAtFault& named,
                                Frames& frames) {
  const ShownMessage* first = nullptr;
  for (const ShownMessage& one : frames.messages) {
    if (one.from == named.from && one.to == named.to &&
        one.type == named.type && one.term == named.term &&
        one.index == named.index && !one.reject &&
        one.fate == Fate::kDelivered &&
        (first == nullptr || one.ended < first->ended)) {
      first = &one;
    }
  }
  if (first == nullptr) return "";
  ShownStep& step = frames.steps[first->ended];
  step.mark = "source of the belief";
  return fmt::format(
      "The belief comes from node {}'s {}, sent at step {} and received at "
      "step {}.",
      first->from, Phrase(*first, frames), NumberOf(frames.steps[first->sent]),
      NumberOf(step));
}

std::string MarkMessage(const ShownViolation& violation, Frames& frames) {
  const invariants::MessageAtFault& named = violation.what.message;
  const ShownMessage* message = FindMessage(violation, frames);
  if (named.from != raft::kNone && !named.is_trigger) {
    // A node's message does not reach its link after a violation.
    ShownStep& step = frames.steps[violation.step];
    step.mark = "message at fault";
    return fmt::format(
        "The message at fault is node {}'s {} to node {}, sent at step {}.",
        named.from,
        message == nullptr ? std::string(raft::Name(named.type))
                           : Phrase(*message, frames),
        named.to, NumberOf(step));
  }
  if (message == nullptr) return "";
  while (const auto& original = message->copy_of)
    message = &frames.messages[*original];
  ShownStep& step = frames.steps[message->sent];
  step.mark = "trigger sent";
  return fmt::format("The trigger is node {}'s {} to node {}, sent at step {}.",
                     message->from, Phrase(*message, frames), message->to,
                     NumberOf(step));
}

}  // namespace

void MarkCause(const Record& record, Frames& frames) {
  if (!frames.violation) return;
  ShownViolation& violation = *frames.violation;
  if (violation.what.invariant == "match_is_durable") {
    violation.cause = MarkAcknowledgement(violation.what.message, frames);
    return;
  }
  violation.cause = MarkCall(violation.what, record, frames);
  if (violation.cause.empty() && violation.what.invariant != "linearizability")
    violation.cause = MarkMessage(violation, frames);
}

}  // namespace harness
