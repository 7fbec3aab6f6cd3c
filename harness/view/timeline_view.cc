#include "harness/view/timeline_view.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "harness/action/host_parts.h"
#include "harness/trace/replay.h"
#include "harness/view/article.h"
#include "harness/world/printable.h"

namespace harness {
namespace {

std::string EventLine(const Timeline::Event& event) {
  return fmt::format("{:>4}.{:03} s  {}", event.time_ms / 1000,
                     event.time_ms % 1000, Printable(event.text, SIZE_MAX));
}

std::string EventLines(const Timeline& timeline, bool with_log) {
  std::string text;
  uint64_t action = 0;
  for (const Timeline::Event& event : timeline.events) {
    if (event.kind == Timeline::Kind::kLog && !with_log) continue;
    text += fmt::format(
        "{:>4} {}\n",
        event.action == action ? "" : fmt::format("{}.", event.action),
        EventLine(event));
    action = event.action;
  }
  return text;
}

std::string RequestLine(const Timeline::Request& request) {
  const auto seconds = [](uint64_t ms) {
    return fmt::format("{}.{:03} s", ms / 1000, ms % 1000);
  };
  return fmt::format("{} to {}, member {}, {}", seconds(request.sent_ms),
                     request.ended_ms ? seconds(*request.ended_ms) : "the end",
                     request.node, Printable(request.text, SIZE_MAX));
}

// A bar for each request, on an axis that covers only these requests.
std::string RequestsAtFault(const Timeline& timeline) {
  const std::vector<Timeline::Request>& requests = timeline.requests_at_fault;
  if (requests.empty()) return "";
  uint64_t first = UINT64_MAX;
  uint64_t last = 0;
  for (const Timeline::Request& request : requests) {
    first = std::min(first, request.sent_ms);
    last = std::max(last, request.ended_ms.value_or(request.sent_ms) + 1);
  }
  const auto percent = [&](uint64_t ms) { return 99 * ms / (last - first); };
  std::string html = "<h2>Requests at fault</h2>";
  for (const Timeline::Request& request : requests) {
    html += fmt::format(
        "<div class='request'>{}<div style='margin-left: {}%; width: {}%; "
        "background: var(--t{})'></div></div>",
        AsHtmlText(RequestLine(request)), percent(request.sent_ms - first),
        1 + percent(request.ended_ms.value_or(last) - request.sent_ms),
        request.node);
  }
  return html;
}

// Returns 1, 2 or 5 times a power of 10, for at most 8 lines of a grid.
uint64_t GridStep(uint64_t range) {
  for (uint64_t power = 1;; power *= 10) {
    for (const uint64_t step : {power, 2 * power, 5 * power}) {
      if (range / step < 8) return step;
    }
  }
}

// One field of the samples over time, with a line per member.
class TimelinePlot {
 public:
  TimelinePlot(const Timeline::Samples& all,
               std::span<const Timeline::Event> events,
               uint64_t Timeline::Sample::* field, double unit)
      : samples_(all), events_(events), field_(field), unit_(unit) {
    for (const auto& samples : all) {
      for (const Timeline::Sample& sample : samples) {
        end_ms_ = std::max(end_ms_, sample.time_ms);
        top_ = std::max(top_, sample.*field);
      }
    }
    if (!events.empty()) end_ms_ = std::max(end_ms_, events.back().time_ms);
  }

  std::string Html(std::string_view title) const {
    std::string svg = Grid();
    for (size_t i = 0; i < samples_.size(); ++i) svg += Line(i + 1);
    for (const Timeline::Event& event : events_) svg += Mark(event);
    return fmt::format(
        "<h2>{0}</h2><div class='scrolls' tabindex='0'><svg class='plot' "
        "role='img' aria-label='{0}' viewBox='0 0 1000 280'>{1}</svg></div>\n",
        title, svg);
  }

 private:
  uint64_t X(uint64_t time_ms) const { return 60 + (910 * time_ms / end_ms_); }
  uint64_t Y(uint64_t value) const { return 250 - (230 * value / top_); }

  std::string Grid() const {
    std::string svg;
    for (uint64_t value = 0; value <= top_; value += GridStep(top_)) {
      svg += fmt::format(
          "<path d='M60 {0}H970' stroke='var(--line)'/><text x='54' y='{0}' "
          "dy='4' text-anchor='end'>{1}</text>",
          Y(value), static_cast<double>(value) / unit_);
    }
    for (uint64_t ms = 0; ms <= end_ms_; ms += GridStep(end_ms_)) {
      svg +=
          fmt::format("<text x='{}' y='272' text-anchor='middle'>{} s</text>",
                      X(ms), static_cast<double>(ms) / 1000);
    }
    return svg;
  }

  // It has a gap while the member is down.
  std::string Line(raft::NodeId id) const {
    std::string path;
    bool was_up = false;
    for (const Timeline::Sample& sample : samples_[id - 1]) {
      if (sample.up) {
        path += fmt::format("{}{} {}", was_up ? 'L' : 'M', X(sample.time_ms),
                            Y(sample.*field_));
      }
      was_up = sample.up;
    }
    return fmt::format(
        "<path d='{0}' stroke='var(--t{1})'><title>Member {1}</title></path>",
        path, id);
  }

  std::string Mark(const Timeline::Event& event) const {
    if (event.kind == Timeline::Kind::kFault) {
      return fmt::format(
          "<g><title>{0}</title><path d='M{1} 16V250' stroke='var(--bad)' "
          "stroke-dasharray='2 4'/><text x='{1}' y='12' "
          "text-anchor='middle'>{2}</text></g>",
          AsHtmlText(EventLine(event)), X(event.time_ms), event.action);
    }
    if (event.kind != Timeline::Kind::kSnapshot) return "";
    uint64_t value = 0;
    for (const Timeline::Sample& sample : samples_[event.node - 1]) {
      if (sample.time_ms <= event.time_ms && sample.up) value = sample.*field_;
    }
    return fmt::format(
        "<circle cx='{}' cy='{}' r='5' "
        "fill='var(--t{})'><title>{}</title></circle>",
        X(event.time_ms), Y(value), event.node, AsHtmlText(EventLine(event)));
  }

  const Timeline::Samples& samples_;
  const std::span<const Timeline::Event> events_;
  uint64_t Timeline::Sample::* const field_;
  const double unit_;
  uint64_t end_ms_ = 1;
  uint64_t top_ = 1;
};

std::string ResourcePlots(const Timeline::Samples& idle) {
  using Sample = Timeline::Sample;
  return "<br>Each point is an idle moment after a compaction.</p>\n" +
         TimelinePlot(idle, {}, &Sample::heap_bytes, 1e3).Html("Heap in kB") +
         TimelinePlot(idle, {}, &Sample::heap_blocks, 1)
             .Html("Blocks of the heap") +
         TimelinePlot(idle, {}, &Sample::connections, 1).Html("Connections") +
         TimelinePlot(idle, {}, &Sample::timers, 1).Html("Timers") +
         TimelinePlot(idle, {}, &Sample::files, 1).Html("Files");
}

std::string ProgressPlots(const Timeline& timeline) {
  using Sample = Timeline::Sample;
  return "<br>A dot marks the start of a snapshot. A dotted line marks a fault "
         "or its end, with the number of its action.</p>\n" +
         TimelinePlot(timeline.samples, timeline.events, &Sample::applied, 1)
             .Html("Applied index") +
         TimelinePlot(timeline.samples, timeline.events,
                      &Sample::received_bytes, 1e6)
             .Html("MB sent to each member");
}

}  // namespace

void RecordTimeline(const Trace& trace, Frames& frames) {
  std::shared_ptr<const Host> host;
  const ReplayResult result = Replay(
      trace,
      [&](uint64_t, const Action&, const World& world) { host = world.host; });
  if (host != nullptr) {
    frames.timeline = dynamic_cast<const VirtualTimeHost&>(*host).timeline();
  }
  AddOutcome(trace, result, result.actions, frames);
}

std::string TimelineText(const Frames& frames, bool with_log) {
  std::string text = fmt::format("{}\n\n{}\n{}\n", frames.setup,
                                 EventLines(frames.timeline, with_log),
                                 VerdictSentence(frames));
  for (const Timeline::Request& request : frames.timeline.requests_at_fault)
    text += fmt::format("At fault: {}\n", RequestLine(request));
  return text;
}

std::string TimelinePage(const Frames& frames) {
  const Timeline& timeline = frames.timeline;
  std::string page = RequestsAtFault(timeline) + "<p>";
  for (size_t id = 1; id <= timeline.samples.size(); ++id) {
    page += fmt::format("<b style='color: var(--t{0})'>&#9473; Member {0}</b> ",
                        id);
  }
  page += timeline.idle_samples.empty() ? ProgressPlots(timeline)
                                        : ResourcePlots(timeline.idle_samples);
  page += fmt::format(
      "<h2>Events</h2><pre>{}</pre><details><summary>With the members' log "
      "lines</summary><pre>{}</pre></details>",
      AsHtmlText(EventLines(timeline, false)),
      AsHtmlText(EventLines(timeline, true)));
  return ArticlePage(frames, page);
}

}  // namespace harness
