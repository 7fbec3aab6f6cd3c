#include "harness/view/calls_view.h"

#include <fmt/format.h>

#include <string_view>

#include "harness/view/article.h"

namespace harness {
namespace {

constexpr std::string_view kCallsIntroduction =
    "The calls of the state machine, without a cluster:";

}  // namespace

std::string CallsText(const Frames& frames) {
  std::string text = fmt::format("{}\n", kCallsIntroduction);
  for (const ShownStep& step : frames.steps) {
    if (step.number == 0) continue;
    text += fmt::format("  {}. {}\n", step.number, step.notes.front());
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
