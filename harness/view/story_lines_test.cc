#include "harness/view/story_lines.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "harness/view/presenter.h"
#include "harness/view/sample.h"

namespace harness {
namespace {

// A liveness phase with one part for each sentence, and 2 parts in each round.
Frames PhaseOf(size_t parts) {
  Frames frames;
  for (uint64_t part = 1; part <= parts; ++part) {
    ShownStep& step = frames.steps.emplace_back();
    step.number = 8;
    step.place = {.part = part, .round = (part + 1) / 2};
  }
  return frames;
}

std::vector<std::string> Rounds() {
  return {"Round 1: A.", "B.", "Round 2: A.", "B.", "Round 3: A.", "B.",
          "Round 4: C.", "D.", "Round 5: A.", "B.", "Round 6: A.", "B."};
}

TEST(StoryLines, ARepeatingRoundIsPrintedOnce) {
  EXPECT_EQ(NumberedLines(PhaseOf(12), Rounds()),
            "8.1. Round 1: A.\n8.2. B.\n"
            "8.3-8.6. Steps 8.1 to 8.2 repeat 2 times, until round 3.\n"
            "8.7. Round 4: C.\n8.8. D.\n"
            "8.9-8.12. Steps 8.1 to 8.2 repeat 2 times, until round 6.\n");
}

TEST(StoryLines, TheStepThatViolatesAnInvariantStays) {
  Frames frames = PhaseOf(12);
  frames.violation = {{"log_matching", "entry 3 differs"}, 11, false};
  EXPECT_TRUE(NumberedLines(frames, Rounds()).ends_with("\n8.12. B.\n"));
}

TEST(StoryLines, TicksWithoutAnEffectShareALine) {
  const std::string story = StoryText(
      FramesOf(TraceOf({}, {"tick node=1", "tick node=2", "tick node=1",
                            "crash node=3", "tick node=1"}),
               ""));
  EXPECT_TRUE(
      story.ends_with("\n1-3. Node 1 ticks 2 times and node 2 ticks once.\n"
                      "4. Node 3 crashes.\n5. Node 1 ticks.\n"))
      << story;
}

}  // namespace
}  // namespace harness
