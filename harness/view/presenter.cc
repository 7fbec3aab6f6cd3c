#include "harness/view/presenter.h"

#include <fmt/format.h>

#include <utility>

#include "harness/view/calls_view.h"
#include "harness/view/html.h"
#include "harness/view/mermaid.h"
#include "harness/view/story.h"
#include "harness/view/subject_words.h"
#include "harness/view/text.h"
#include "harness/view/timeline_view.h"
#include "harness/world/setup.h"

namespace harness {
namespace {

struct Presenter {
  void (*record)(const Trace&, Frames&);
  std::string (*story)(const Frames&);
  std::string (*text)(const Frames&, std::optional<size_t> width);
  std::string (*mermaid)(const Frames&);
  std::string (*page)(const Frames&);
  std::vector<std::string> (*sentences)(const Frames&);
};

constexpr Presenter kStepsPresenter = {
    .record = RecordSteps,
    .story = StepsStory,
    .text = StepsText,
    .mermaid = StepsMermaid,
    .page = StepsPage,
    .sentences = [](const Frames& frames) { return StoryOf(frames); },
};

constexpr Presenter kTimelinePresenter = {
    .record = RecordTimeline,
    .story =
        [](const Frames& frames) {
          return TimelineText(frames, /*with_log=*/false);
        },
    .text =
        [](const Frames& frames, std::optional<size_t>) {
          return TimelineText(frames, /*with_log=*/true);
        },
    .mermaid = TimelineMermaid,
    .page = TimelinePage,
    .sentences = [](const Frames&) { return std::vector<std::string>(); },
};

constexpr Presenter kCallsPresenter = {
    .record = RecordCalls,
    .story = CallsText,
    .text = [](const Frames& frames,
               std::optional<size_t>) { return CallsText(frames); },
    .mermaid = CallsMermaid,
    .page = CallsPage,
    .sentences = CallSentences,
};

const Presenter& PresenterOf(const Frames& frames) {
  if (frames.can(Capability::kVirtualTime)) return kTimelinePresenter;
  return frames.can(Capability::kCallsOnly) ? kCallsPresenter : kStepsPresenter;
}

std::string OriginOf(const Trace& trace) {
  std::string origin = fmt::format("{} actions", trace.actions.size());
  if (!trace.strategy.empty()) {
    origin += fmt::format(", strategy {}, seed {}", trace.strategy, trace.seed);
  }
  return origin;
}

}  // namespace

Frames FramesOf(const Trace& trace, std::string title) {
  Frames frames;
  frames.title = std::move(title);
  frames.capabilities =
      BackendOf(trace)->capabilities(ClusterOf(trace).settings);
  frames.setup = DescribeCluster(ClusterWithoutDefaults(trace));
  frames.fault_model_note = FaultModelNote(trace.setup);
  frames.origin = OriginOf(trace);
  frames.nodes = trace.setup.total();
  frames.members = trace.setup.members();
  PresenterOf(frames).record(trace, frames);
  return frames;
}

std::string StoryText(const Frames& frames) {
  return PresenterOf(frames).story(frames);
}

std::string TextOf(const Frames& frames, std::optional<size_t> width) {
  return PresenterOf(frames).text(frames, width);
}

std::string MermaidOf(const Frames& frames) {
  return PresenterOf(frames).mermaid(frames);
}

std::string PageOf(const Frames& frames) {
  return PresenterOf(frames).page(frames);
}

std::vector<std::string> SentencesOf(const Frames& frames) {
  return PresenterOf(frames).sentences(frames);
}

}  // namespace harness
