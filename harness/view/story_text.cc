// Puts the parts of an explanation together. story.cc explains the steps.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string>
#include <string_view>

#include "harness/view/frames.h"
#include "harness/view/story.h"
#include "harness/view/story_lines.h"
#include "harness/view/words.h"

namespace harness {
namespace {

// The invariants that a bug in a state machine can violate.
constexpr auto kMachineInvariants = std::to_array<std::string_view>(
    {"replicas_match_reference", "workload_check", "no_machine_failure",
     "membership_agrees", "linearizability"});

// The calls of the state machines; empty unless the violation is about them.
std::string MachineCalls(const Frames& frames) {
  if (!frames.violation ||
      std::ranges::find(kMachineInvariants, frames.violation->what.invariant) ==
          kMachineInvariants.end()) {
    return "";
  }
  std::string text;
  for (const ShownStep& step : frames.steps) {
    for (const std::string& call : step.machine_calls) {
      text += fmt::format("  {}. {}\n", NumberOf(step), call);
    }
  }
  return text;
}

}  // namespace

std::string FallOf(const Frames& frames) {
  if (!frames.violation) return "";
  const ShownViolation& shown = *frames.violation;
  if (shown.stored) {
    return fmt::format(
        "The trace records a violation of {} that did not occur in this "
        "replay: {}",
        shown.what.invariant, shown.what.evidence);
  }
  std::string when;
  if (shown.step + 1 < frames.steps.size()) {
    when = fmt::format(" at step {} (detected at step {})",
                       NumberOf(frames.steps[shown.step]),
                       NumberOf(frames.steps.back()));
  }
  return fmt::format("Violation of {}{}: {}", shown.what.invariant, when,
                     shown.what.evidence);
}

std::string StepsStory(const Frames& frames) {
  const std::string violation = FallOf(frames);
  const std::string calls = MachineCalls(frames);
  std::string text;
  if (!calls.empty()) {
    text = fmt::format(
        "The calls of the state machines, by step:\n{}{}\n\n"
        "The steps with a visible effect:\n",
        calls, violation);
  }
  text +=
      NumberedLines(frames, StoryOf(frames, /*names_threads=*/calls.empty()));
  if (frames.violation && !calls.empty()) {
    text += fmt::format("This ends in the violation of {} above.\n",
                        frames.violation->what.invariant);
  } else if (!violation.empty()) {
    text += violation + "\n";
  }
  if (frames.violation && !frames.violation->cause.empty())
    text += frames.violation->cause + "\n";
  for (const std::string& line : frames.stall) text += line + "\n";
  const std::string& note = frames.fault_model_note;
  return note.empty() ? text : text + note + "\n";
}

}  // namespace harness
