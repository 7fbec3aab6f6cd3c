#include "harness/view/subject_words.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/action/host.h"
#include "harness/flags/shell_word.h"
#include "harness/view/batch_words.h"
#include "harness/view/words.h"
#include "harness/world/printable.h"
#include "harness/world/setup.h"
#include "raft/describe/name.h"

namespace harness {
namespace {

// Subjects label every other message as kProp.
bool IsUnlabelled(const ShownMessage& message, const Frames& frames) {
  return message.type == raft::MessageType::kProp &&
         !frames.can(Capability::kLibrary);
}

// False if the node's clock only advanced, or if it did something else first.
bool Campaigns(const Frames& frames, uint64_t number) {
  const ShownStep& step = frames.steps[number];
  const ShownNode& after = frames.At(number, step.action.node);
  return after.awaits_sync ||
         after.view.term > frames.At(number - 1, step.action.node).view.term ||
         after.view.role == raft::Role::kCandidate ||
         after.view.role == raft::Role::kPreCandidate;
}

std::string TickOpening(const Frames& frames, uint64_t number) {
  const Action& action = frames.steps[number].action;
  if (action.verb == Verb::kTick && action.option > 1) {
    return fmt::format("node {} ticks {} times", action.node, action.option);
  }
  if (action.verb != Verb::kTimeout) return {};
  const bool led =
      frames.At(number - 1, action.node).view.role == raft::Role::kLeader;
  const ShownStep& step = frames.steps[number];
  if (step.resumes == 0 && (led || Campaigns(frames, number))) return {};
  return fmt::format("node {} ticks", action.node);
}

std::string RunOpening(const Action& action) {
  const bool alone = ReceiverOf(action) != raft::kNone;
  return fmt::format("{} {} {} {}", alone ? "node" : "nodes",
                     NumbersIn(action.option),
                     alone ? "runs" : "exchange messages",
                     action.key == 0 ? "until idle"
                                     : fmt::format("for {} tick{}", action.key,
                                                   action.key == 1 ? "" : "s"));
}

// See NodeDisk::CutPower. Whether any data was unsynced is not known.
std::string PowerCutOpening(const ShownNode& before, const Action& action) {
  const bool keeps_all =
      action.option == 1 || action.option > before.loses_below;
  return fmt::format(
      "node {} {}{}", action.node,
      before.view.up ? "crashes" : "loses power while it is down",
      action.option == 0 ? " (no unsynced data survives)"
      : keeps_all        ? ""
                         : " (unsynced data may be lost)");
}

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
      return rejects ? "read rejection" : "read response";
    case raft::MessageType::kSnap:
      return "snapshot";
    case raft::MessageType::kTimeoutNow:
      return "TimeoutNow request";
    case raft::MessageType::kProp:
      return "forwarded proposal";
    case raft::MessageType::kTransferLeader:
      return "leadership transfer request";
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

std::string SettingsArguments(const SubjectSettings& settings) {
  std::string text;
  for (const std::string& name : settings.without) text += " --without " + name;
  for (const std::string& name : settings.ignore) {
    text += " --ignore " + ShellWord(name);
  }
  for (const std::string& name : settings.known) {
    text += " --known " + ShellWord(name);
  }
  for (const std::string& name : settings.with) text += " --with " + name;
  if (settings.isolation_ms != 0) text += " --isolate";
  return text + (settings.black_box ? " --level black-box" : "");
}

std::string DescribeCluster(const Cluster& cluster) {
  const SubjectSettings& settings = cluster.settings;
  std::string text = settings.name + ":";
  if (const std::string setup = DescribeWithNames(cluster.setup);
      !setup.empty()) {
    text += " " + setup;
  }
  for (const auto& [name, value] : settings.options) {
    text += fmt::format(" {}={}", name, value);
  }
  text += SettingsArguments(settings);
  if (settings.name.empty()) text.erase(0, 2);
  if (text.ends_with(':')) text.pop_back();
  return Printable(text, 2000);
}

void UseSubjectTexts(Frames& frames) {
  for (ShownCall& call : frames.calls) {
    const std::string prefix =
        TextPrefix(CommandNumber(call.client, call.sequence));
    const auto texts_in = [&](uint64_t step) {
      std::vector<std::string> texts;
      for (const std::string& note : frames.steps[step].notes) {
        if (note.starts_with(prefix))
          texts.push_back(note.substr(prefix.size()));
      }
      return texts;
    };
    // A step of the liveness phase may have the request and then the response.
    const std::vector<std::string> called = texts_in(call.called_at);
    call.text = called.empty() ? "a request" : called.front();
    if (call.answered_at == 0) continue;
    const std::vector<std::string> answered = texts_in(call.answered_at);
    const size_t first = call.answered_at == call.called_at ? 1 : 0;
    call.answer = first < answered.size() ? answered[first] : "ok";
  }
  for (ShownStep& step : frames.steps) {
    std::erase_if(step.notes, [](const std::string& note) {
      return note.starts_with('[');
    });
    for (std::string& note : step.notes) {
      if (note.starts_with(kMachineCallPrefix)) {
        note.erase(0, kMachineCallPrefix.size());
      }
    }
  }
}

std::string SubjectOpening(const Frames& frames, uint64_t number) {
  const ShownStep& step = frames.steps[number];
  const Action& action = step.action;
  if (action.verb == Verb::kRun) return RunOpening(action);
  if (!frames.can(Capability::kLabels)) return {};
  if (action.verb == Verb::kSync && step.resumes != 0) {
    return fmt::format("node {} completes its fsync from step {}", action.node,
                       NumberOf(frames.steps[step.resumes]));
  }
  if (!frames.can(Capability::kInputQueue)) return TickOpening(frames, number);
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
    case Verb::kCrash:
      return PowerCutOpening(frames.At(number - 1, action.node), action);
    case Verb::kCall:
      return fmt::format("the application uses node {}", action.node);
    case Verb::kFail:
      return fmt::format("a fault is injected at node {}", action.node);
    default:
      return TickOpening(frames, number);
  }
}

std::string SubjectPhrase(const ShownMessage& message, const Frames& frames) {
  if (!message.text.empty()) return message.text;
  const std::string_view kind =
      IsUnlabelled(message, frames) ? "message" : KindWords(message);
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
  if (labels.empty()) return std::string(kind);
  return fmt::format("{} ({})", kind, fmt::join(labels, ", "));
}

std::string SubjectLabel(const ShownMessage& message, const Frames& frames) {
  if (IsUnlabelled(message, frames)) {
    return message.text.empty()
               ? "message"
               : message.text.substr(0, message.text.find(" ("));
  }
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
