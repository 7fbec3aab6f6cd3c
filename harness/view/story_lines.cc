#include "harness/view/story_lines.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string_view>
#include <vector>

#include "harness/view/words.h"

namespace harness {
namespace {

// Fewer lines are easier to read than a reference to them.
constexpr size_t kRepeatedLinesMin = 3;

struct StoryLine {
  const ShownStep* first = nullptr;
  const ShownStep* last = nullptr;
  std::string text;
  // The text without the number of a round. Empty if the line must stay.
  std::string key;
  bool is_printed = true;
};

std::string_view WithoutRound(std::string_view text) {
  if (text.starts_with("Round ") && text.contains(": "))
    text.remove_prefix(text.find(": ") + 2);
  return text.substr(0, text.find(" until round "));
}

bool IsPlainTick(const StoryLine& line) {
  return line.key == fmt::format("Node {} ticks.", line.first->action.node);
}

std::string TimesText(size_t count) {
  return count == 1 ? "once" : fmt::format("{} times", count);
}

StoryLine JoinedTicks(std::span<const StoryLine> ticks) {
  std::map<raft::NodeId, size_t> counts;
  for (const StoryLine& tick : ticks) ++counts[tick.first->action.node];
  std::vector<std::string> parts;
  parts.reserve(counts.size());
  for (const auto& [node, count] : counts)
    parts.push_back(fmt::format("node {} ticks {}", node, TimesText(count)));
  const StoryLine& first = ticks.front();
  const std::string key = Sentence(Listed(parts));
  const std::string round =
      first.text.substr(0, first.text.size() - first.key.size());
  return {first.first, ticks.back().last, round + key, key};
}

std::vector<StoryLine> WithJoinedTicks(std::span<const StoryLine> lines) {
  std::vector<StoryLine> joined;
  while (!lines.empty()) {
    const auto ticks = static_cast<size_t>(
        std::ranges::find_if_not(lines, IsPlainTick) - lines.begin());
    joined.push_back(ticks < 2 ? lines[0] : JoinedTicks(lines.first(ticks)));
    lines = lines.subspan(std::max<size_t>(ticks, 1));
  }
  return joined;
}

uint64_t RoundOf(const ShownStep& step) {
  return step.place ? step.place->round : 0;
}

// The `length` lines from `source` on occur `times` more times.
struct Repetition {
  size_t source = 0;
  size_t length = 0;
  size_t times = 0;

  size_t lines() const { return length * times; }
};

// Returns the one that covers the most lines from `at` on.
Repetition RepetitionAt(std::span<const StoryLine> lines, size_t at) {
  const auto is_source = [&](size_t i) {
    return lines[i].is_printed && !lines[i].key.empty() &&
           RoundOf(*lines[i].last) != 0;
  };
  Repetition best;
  for (size_t source = 0; source < at; ++source) {
    for (size_t length = 1;
         source + length <= at && is_source(source + length - 1); ++length) {
      size_t same = 0;
      while (at + same < lines.size() &&
             lines[at + same].key == lines[source + (same % length)].key)
        ++same;
      if (same < length) break;
      const Repetition one = {source, length, same / length};
      if (one.lines() > best.lines()) best = one;
    }
  }
  return best;
}

std::string NumberedLine(const ShownStep& first, const ShownStep& last,
                         std::string_view text) {
  return &first == &last ? fmt::format("{}. {}\n", NumberOf(first), text)
                         : fmt::format("{}-{}. {}\n", NumberOf(first),
                                       NumberOf(last), text);
}

std::string RepetitionLine(std::span<const StoryLine> lines, size_t at,
                           const Repetition& repetition) {
  const ShownStep& from = *lines[repetition.source].first;
  const ShownStep& to = *lines[repetition.source + repetition.length - 1].last;
  const ShownStep& last = *lines[at + repetition.lines() - 1].last;
  const std::string steps =
      &from == &to
          ? fmt::format("Step {} repeats", NumberOf(from))
          : fmt::format("Steps {} to {} repeat", NumberOf(from), NumberOf(to));
  return NumberedLine(*lines[at].first, last,
                      fmt::format("{} {}, until round {}.", steps,
                                  TimesText(repetition.times), RoundOf(last)));
}

}  // namespace

std::string NumberedLines(const Frames& frames,
                          std::span<const std::string> story) {
  std::vector<StoryLine> lines;
  for (size_t i = 0; i < story.size(); ++i) {
    if (story[i].empty()) continue;
    const bool violates = frames.violation && frames.violation->step == i &&
                          frames.violation->what.invariant != "progress";
    const ShownStep& step = frames.steps[i];
    const bool stays = violates || !step.mark.empty();
    lines.push_back({&step, &step, story[i],
                     stays ? "" : std::string(WithoutRound(story[i]))});
  }
  lines = WithJoinedTicks(lines);
  std::string text;
  for (size_t at = 0; at < lines.size();) {
    const Repetition repetition =
        RoundOf(*lines[at].last) == 0 ? Repetition() : RepetitionAt(lines, at);
    if (repetition.lines() < kRepeatedLinesMin) {
      text += NumberedLine(*lines[at].first, *lines[at].last, lines[at].text);
      ++at;
      continue;
    }
    text += RepetitionLine(lines, at, repetition);
    for (const size_t end = at + repetition.lines(); at < end; ++at)
      lines[at].is_printed = false;
  }
  return text;
}

}  // namespace harness
