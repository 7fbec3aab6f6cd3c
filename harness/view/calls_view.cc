#include "harness/view/calls_view.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <string_view>
#include <utility>

#include "harness/action/host.h"
#include "harness/action/host_parts.h"
#include "harness/trace/replay.h"
#include "harness/view/article.h"
#include "harness/view/words.h"

namespace harness {
namespace {

constexpr std::string_view kCallsIntroduction =
    "The calls of the state machine, without a cluster:";

// A longer series of commands and queries shows only its ends.
constexpr size_t kSeriesMax = 12;
constexpr size_t kShownAtEachEnd = 3;

using Steps = std::span<const ShownStep>;

bool IsRequest(const ShownStep& step) {
  return !step.no_op &&
         (step.action.verb == Verb::kPropose ||
          step.action.verb == Verb::kRetry || step.action.verb == Verb::kRead);
}

std::string CallLines(Steps steps) {
  std::string text;
  for (const ShownStep& step : steps)
    text += fmt::format("  {}. {}\n", step.number, step.notes.front());
  return text;
}

// The note without its result, which a quotation mark ends.
std::string_view RequestOf(const ShownStep& step) {
  const std::string_view note = step.notes.front();
  return note.substr(0, note.rfind(": \""));
}

std::string FoldedLine(Steps steps) {
  const auto queries = static_cast<size_t>(std::ranges::count(
      steps, Verb::kRead,
      [](const ShownStep& step) { return step.action.verb; }));
  std::string text = fmt::format("{} more commands", steps.size() - queries);
  if (queries != 0) text += fmt::format(" and {} queries", queries);
  const std::string_view first = RequestOf(steps.front());
  if (std::cmp_equal(std::ranges::count(steps, first, RequestOf), steps.size()))
    text = fmt::format("{}, {} times", first, steps.size());
  return fmt::format("  {}-{}. {}\n", steps.front().number, steps.back().number,
                     text);
}

std::string SeriesLines(Steps series) {
  if (series.size() <= kSeriesMax) return CallLines(series);
  return CallLines(series.first(kShownAtEachEnd)) +
         FoldedLine(series.subspan(kShownAtEachEnd,
                                   series.size() - (2 * kShownAtEachEnd))) +
         CallLines(series.last(kShownAtEachEnd));
}

// A call that ends its process leaves no note.
std::string CallWithoutNote(const Action& action, const World& world) {
  if (const std::string_view request = WorkloadOf(world)->fatal_request();
      !request.empty()) {
    return fmt::format("{} {}", action.verb == Verb::kRead ? "query" : "apply",
                       request);
  }
  switch (action.verb) {
    case Verb::kPropose:
      return fmt::format("apply a command of client {}", action.client);
    case Verb::kRetry:
      return fmt::format("apply a retry of client {}", action.client);
    case Verb::kRead:
      return fmt::format("run a query of client {}", action.client);
    case Verb::kRestore:
      return "snapshot and restore";
    default:
      return Describe(action);
  }
}

}  // namespace

void RecordCalls(const Trace& trace, Frames& frames) {
  frames.setup = ClusterOf(trace).settings.name + ": calls alone";
  frames.steps.emplace_back().notes = {"open an instance, and add the members"};
  uint64_t no_ops = 0;
  const ReplayResult result = Replay(
      trace, [&](uint64_t number, const Action& action, const World& world) {
        ShownStep& step = frames.steps.emplace_back();
        step.number = number;
        step.action = action;
        step.text = Describe(action);
        step.no_op = world.record.no_ops != no_ops;
        no_ops = world.record.no_ops;
        const auto notes = HostOf(world).notes();
        step.notes = {step.no_op
                          ? fmt::format("“{}” is not applicable", step.text)
                      : notes.empty() ? CallWithoutNote(action, world)
                                      : notes.front()};
      });
  AddOutcome(trace, result, frames.steps.size() - 1, frames);
}

std::vector<std::string> CallSentences(const Frames& frames) {
  std::vector<std::string> sentences;
  sentences.reserve(frames.steps.size());
  for (const ShownStep& step : frames.steps)
    sentences.push_back(Sentence(step.notes.front()));
  return sentences;
}

std::string CallsText(const Frames& frames) {
  std::string text = fmt::format("{}\n", kCallsIntroduction);
  for (Steps rest = Steps(frames.steps).subspan(1); !rest.empty();) {
    const auto requests = static_cast<size_t>(
        std::ranges::find_if_not(rest, IsRequest) - rest.begin());
    const size_t length = std::max<size_t>(requests, 1);
    text += SeriesLines(rest.first(length));
    rest = rest.subspan(length);
  }
  return text + VerdictSentence(frames) + "\n";
}

std::string CallsPage(const Frames& frames) {
  std::string items;
  for (const ShownStep& step : frames.steps) {
    if (step.number == 0) continue;
    items += fmt::format("<li>{}</li>", AsHtmlText(step.notes.front()));
  }
  return ArticlePage(
      frames, fmt::format("<h2>{}</h2><ol>{}</ol>", kCallsIntroduction, items));
}

}  // namespace harness
