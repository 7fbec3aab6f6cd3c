#include "harness/view/mermaid.h"

#include <fmt/format.h>

#include <string_view>

#include "harness/view/article.h"
#include "harness/view/badges.h"
#include "harness/view/story.h"
#include "harness/view/words.h"

namespace harness {
namespace {

// Text that ends no statement and begins none.
std::string Escaped(std::string_view text) {
  std::string escaped;
  for (const char c : text) {
    if (c == '#' || c == ';' || c == '<' || c == '>' || c == '%') {
      escaped += fmt::format("#{};", static_cast<int>(c));
    } else {
      escaped += c >= 0 && c < ' ' ? ' ' : c;
    }
  }
  return escaped;
}

std::string ArrowOf(Fate fate, bool copy) {
  if (fate != Fate::kDelivered) return "-x";
  return copy ? "-->>" : "->>";
}

void AddStep(const Frames& frames, uint64_t number, std::string& text) {
  const ShownStep& step = frames.steps[number];
  const std::string shown_number = NumberOf(step);
  bool says_what = false;
  for (const size_t position : step.ended) {
    const ShownMessage& message = frames.messages[position];
    text += fmt::format("  n{}{}n{}: {}. {}{}\n", message.from,
                        ArrowOf(message.fate, message.copy_of.has_value()),
                        message.to, shown_number,
                        Escaped(Label(message, frames)),
                        message.fate == Fate::kDelivered
                            ? ""
                            : fmt::format(" ({})", Name(message.fate)));
    says_what |= message.sent != number;
  }
  for (const ShownMessage& message : step.inner) {
    text += fmt::format("  n{}->>n{}: {}. {}\n", message.from, message.to,
                        shown_number, Escaped(Label(message, frames)));
  }
  std::string note;
  if (!says_what) note = Escaped(step.text);
  if (step.no_op) note = fmt::format("({})", note);
  const auto note_over = [&](raft::NodeId node) {
    if (note.empty()) return;
    text += fmt::format("  Note over n{}: {}. {}\n", node, shown_number, note);
    note.clear();
  };
  for (const raft::NodeId node : step.touched) {
    for (const Badge& badge : BadgesOf(frames, number, node)) {
      note += (note.empty() ? "" : ", ") + Escaped(badge.text);
    }
    note_over(node);
  }
  const raft::NodeId node = step.action.node;
  note_over(node >= 1 && node <= frames.nodes ? node : 1);
}

std::string DiagramHead(const Frames& frames) {
  return fmt::format("sequenceDiagram\n  %% {}: {}\n", Escaped(frames.title),
                     Escaped(frames.setup));
}

}  // namespace

std::string TimelineMermaid(const Frames& frames) {
  std::string text = DiagramHead(frames);
  for (const Timeline::Event& event : frames.timeline.events) {
    if (event.kind == Timeline::Kind::kLog) continue;
    text += fmt::format("  Note over {}: {} ms, {}\n",
                        event.node == raft::kNone
                            ? "cluster"
                            : fmt::format("member{}", event.node),
                        event.time_ms, Escaped(event.text));
  }
  if (!frames.violation) return text;
  return text + fmt::format("  Note over cluster: {}\n",
                            Escaped(VerdictSentence(frames)));
}

std::string CallsMermaid(const Frames& frames) {
  std::string text = DiagramHead(frames);
  for (const ShownStep& step : frames.steps) {
    text += fmt::format("  caller->>machine: {}. {}\n", step.number,
                        Escaped(step.notes.front()));
  }
  return text + fmt::format("  Note over caller,machine: {}\n",
                            Escaped(VerdictSentence(frames)));
}

std::string StepsMermaid(const Frames& frames) {
  std::string text = DiagramHead(frames);
  for (raft::NodeId id = 1; id <= frames.nodes; ++id) {
    text += fmt::format("  participant n{} as node {}\n", id, id);
  }
  const auto add_note = [&](const std::string& note) {
    if (note.empty()) return;
    text += frames.nodes == 1
                ? fmt::format("  Note over n1: {}\n", Escaped(note))
                : fmt::format("  Note over n1,n{}: {}\n", frames.nodes,
                              Escaped(note));
  };
  for (uint64_t step = 0; step < frames.steps.size(); ++step) {
    if (step != 0) AddStep(frames, step, text);
    if (const ShownStep& one = frames.steps[step]; !one.mark.empty())
      add_note(NumberOf(one) + ". " + one.mark);
    if (frames.violation && frames.violation->step == step) {
      add_note(FallOf(frames));
      add_note(frames.violation->cause);
    }
  }
  for (const std::string& line : frames.stall) add_note(line);
  add_note(frames.fault_model_note);
  return text;
}

}  // namespace harness
