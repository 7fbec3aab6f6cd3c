#include "harness/view/subject_words.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/action/host.h"
#include "harness/subject/printable.h"
#include "harness/subject/protocol.h"
#include "harness/view/words.h"
#include "harness/world/setup.h"
#include "raft/describe/name.h"

namespace harness {
namespace {

std::string_view KindWords(const ShownMessage& message) {
  const bool rejects = message.reject;
  switch (message.type) {
    case raft::MessageType::kVote:
      return "vote request";
    case raft::MessageType::kVoteResp:
      return rejects ? "vote rejection" : "vote response";
    case raft::MessageType::kPreVote:
      return "pre-vote request";
    case raft::MessageType::kPreVoteResp:
      return rejects ? "pre-vote rejection" : "pre-vote response";
    case raft::MessageType::kApp:
      return "append";
    case raft::MessageType::kAppResp:
      return rejects ? "append rejection" : "append response";
    case raft::MessageType::kHeartbeat:
      return "heartbeat";
    case raft::MessageType::kHeartbeatResp:
      return "heartbeat response";
    case raft::MessageType::kReadIndex:
      return "read request";
    case raft::MessageType::kReadIndexResp:
      return "read response";
    case raft::MessageType::kSnap:
      return "snapshot";
    case raft::MessageType::kTimeoutNow:
      return "TimeoutNow request";
    default:
      return "message";
  }
}

std::string CommandWords(std::span<const uint64_t> commands) {
  constexpr size_t kListedMax = 6;
  if (commands.size() > kListedMax) {
    return fmt::format("{} commands, ending with {}", commands.size(),
                       commands.back());
  }
  return fmt::format("command{} {}", commands.size() == 1 ? "" : "s",
                     fmt::join(commands, ", "));
}

}  // namespace

std::string DescribeSubjectRun(const Trace& trace) {
  const SubjectSettings settings = trace.subject.value_or(SubjectSettings());
  std::string text = settings.name + ":";
  if (const std::string setup = DescribeWithNames(trace.setup);
      !setup.empty()) {
    text += " " + setup;
  }
  for (const auto& [name, value] : settings.options) {
    text += fmt::format(" {}={}", name, value);
  }
  for (const std::string& name : settings.without) text += " --without " + name;
  for (const std::string& name : settings.ignore) text += " --ignore " + name;
  for (const std::string& name : settings.with) text += " --with " + name;
  if (settings.black_box) text += " --level black-box";
  if (text.ends_with(':')) text.pop_back();
  return subject::Printable(text, 2000);
}

void UseSubjectTexts(Frames& frames) {
  for (ShownCall& call : frames.calls) {
    const std::string prefix =
        subject::TextPrefix(CommandNumber(call.client, call.sequence));
    const auto text_in = [&](uint64_t step, std::string_view otherwise) {
      for (const std::string& note : frames.steps[step].notes) {
        if (note.starts_with(prefix)) return note.substr(prefix.size());
      }
      return std::string(otherwise);
    };
    call.text = text_in(call.called_at, "a request");
    if (call.answered_at != 0) call.answer = text_in(call.answered_at, "ok");
  }
  for (ShownStep& step : frames.steps) {
    std::erase_if(step.notes, [](const std::string& note) {
      return note.starts_with('[');
    });
  }
}

std::string SubjectOpening(const Frames& frames, const Action& action) {
  if (frames.of_subject && action.verb == Verb::kTick && action.option > 1) {
    return fmt::format("node {} ticks {} times", action.node, action.option);
  }
  if (!frames.of_node) return {};
  switch (action.verb) {
    case Verb::kReady:
      return fmt::format("node {} runs its loop", action.node);
    case Verb::kSync:
      return fmt::format("node {} runs its append thread", action.node);
    case Verb::kApply:
      return fmt::format("node {} runs its apply thread", action.node);
    case Verb::kHear:
      return fmt::format("node {} runs its snapshot or read thread",
                         action.node);
    case Verb::kFail:
      return fmt::format("a fault is injected at node {}", action.node);
    default:
      return {};
  }
}

std::string SubjectPhrase(const ShownMessage& message) {
  std::vector<std::string> labels;
  if (message.term != 0) labels.push_back(fmt::format("term {}", message.term));
  if (message.type == raft::MessageType::kApp && message.index != 0 &&
      message.last > message.index) {
    labels.push_back(fmt::format("up to entry {}", message.last));
  } else {
    if (message.index != 0 && message.index != message.last) {
      labels.push_back(fmt::format("index {}", message.index));
    }
    if (message.last != 0) {
      const bool is_empty = message.type == raft::MessageType::kApp &&
                            message.last == message.index;
      labels.push_back(fmt::format("{} {}", is_empty ? "index" : "up to entry",
                                   message.last));
    }
  }
  if (labels.empty()) return std::string(KindWords(message));
  return fmt::format("{} ({})", KindWords(message), fmt::join(labels, ", "));
}

std::string SubjectLabel(const ShownMessage& message) {
  if (message.type == raft::MessageType::kProp) return "message";
  std::string text(raft::Name(message.type).substr(3));
  const bool is_request = message.type == raft::MessageType::kVote ||
                          message.type == raft::MessageType::kPreVote;
  if (is_request && message.term != 0) {
    text += fmt::format(" T{}", message.term);
  } else if (message.last != 0 || message.index != 0) {
    text +=
        fmt::format(" {}", message.last != 0 ? message.last : message.index);
  }
  return message.reject ? text + " no" : text;
}

std::string ListChange(const ShownNode& before, const ShownNode& after) {
  if (before.list == after.list) return {};
  if (std::ranges::mismatch(before.list, after.list).in1 != before.list.end()) {
    return after.list.empty()
               ? "empties its list"
               : "replaces its list with " + CommandWords(after.list);
  }
  const size_t first = before.list.size() + 1;
  return fmt::format("applies {} at position{} {}",
                     CommandWords(std::span(after.list).subspan(first - 1)),
                     first == after.list.size() ? "" : "s",
                     Range(first, after.list.size()));
}

}  // namespace harness
