#include "harness/view/shown_calls.h"

#include <fmt/format.h>

#include <cstddef>

#include "harness/action/host.h"
#include "harness/view/shown_entries.h"
#include "harness/view/subject_words.h"

namespace harness {
namespace {

void MarkAbandoned(Frames& frames) {
  for (uint64_t number = 1; number < frames.steps.size(); ++number) {
    const ShownStep& step = frames.steps[number];
    if (step.action.verb != Verb::kAbandon || step.no_op) continue;
    for (size_t i = frames.calls.size(); i-- > 0;) {
      ShownCall& call = frames.calls[i];
      if (call.client != step.action.client || call.called_at > number) {
        continue;
      }
      call.left_at = number;
      break;
    }
  }
}

}  // namespace

void ShownCalls::Note(const World& world, uint64_t step) {
  const std::vector<HistoryEvent>& history = world.record.history;

  calls_.resize(history.size(), {.called = step});
  for (size_t i = 0; i < calls_.size(); ++i) {
    if (calls_[i].answered == 0 && history[i].answered_at != 0) {
      calls_[i].answered = step;
    }
  }
}

void ShownCalls::AddTo(Frames& frames, const World& end) const {
  for (size_t position = 0; position < calls_.size(); ++position) {
    const HistoryEvent& event = end.record.history[position];
    ShownCall& call = frames.calls.emplace_back();
    call.client = event.client;
    call.sequence = event.sequence;
    call.text = DescribeCommand(event.command);
    if (frames.can(Capability::kLabels)) {
      call.text +=
          fmt::format(" [{}]", CommandNumber(event.client, event.sequence));
    }
    call.called_at = calls_[position].called;
    frames.steps[call.called_at].began.push_back(position);
    call.answered_at = calls_[position].answered;
    if (call.answered_at == 0) continue;
    call.answer = DescribeOutcome(event.command, event.outcome);
    frames.steps[call.answered_at].answered.push_back(position);
  }
  if (frames.can(Capability::kWorkload)) UseSubjectTexts(frames);
  MarkAbandoned(frames);
}

}  // namespace harness
