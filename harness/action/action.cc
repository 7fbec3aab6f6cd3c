#include "harness/action/action.h"

#include <fmt/format.h>

#include <array>
#include <bit>
#include <charconv>
#include <ranges>
#include <optional>

#include "raft/describe/name.h"

namespace harness {
namespace {

constexpr auto kFields = std::to_array<NumberField>({
    {"node", &Action::node},
    {"peer", &Action::peer},
    {"term", &Action::term},
    {"index", &Action::index},
    {"nth", &Action::nth},
    {"client", &Action::client},
    {"key", &Action::key},
    {"option", &Action::option},
});

constexpr std::array<std::string_view, kAllVerbs> kNames = {
    "",
    "deliver",
    "drop",
    "duplicate",
    "tick",
    "timeout",
    "beat",
    "ready",
    "sync",
    "apply",
    "crash",
    "restart",
    "cut",
    "heal",
    "propose",
    "retry",
    "read",
    "abandon",
    "change",
    "compact",
    "transfer",
    "forget",
    "campaign",
    "report",
    "unreachable",
    "fail",
    "isolate",
    "partition",
    "mend",
    "wipe",
    "reconfigure",
    "leave",
    "settle",
    "hear",
    "batch",
    "fill",
    "kill",
    "run",
    "snapshot",
    "restore",
    "call",
};

std::unexpected<raft::Error> Refuse(std::string why) {
  return raft::Fail(raft::ErrorCode::kBadBytes, std::move(why));
}

std::optional<raft::MessageType> MessageTypeOf(std::string_view name) {
  for (int i = 0; i < raft::kMessageTypes; ++i) {
    const auto type = static_cast<raft::MessageType>(i);
    if (raft::Name(type) == name) return type;
  }
  return std::nullopt;
}

raft::Result<void> ParseField(std::string_view word, Action& action) {
  const size_t equals = word.find('=');
  if (equals == std::string_view::npos) {
    return Refuse(fmt::format("expected field=value, not '{}'", word));
  }
  const std::string_view name = word.substr(0, equals);
  const std::string_view value = word.substr(equals + 1);
  if (name == "type") {
    const auto type = MessageTypeOf(value);
    if (!type) return Refuse(fmt::format("unknown message type '{}'", value));
    action.type = *type;
    return {};
  }
  const auto parse = [&](auto& number) -> raft::Result<void> {
    const auto [end, error] =
        std::from_chars(value.data(), value.data() + value.size(), number);
    if (error != std::errc() || end != value.data() + value.size()) {
      return Refuse(
          fmt::format("expected a number for {}, not '{}'", name, value));
    }
    return {};
  };
  if (name == "delay") return parse(action.delay);
  if (name == "hold") return parse(action.hold);
  for (const NumberField& field : kFields) {
    if (field.name == name) return parse(action.*field.member);
  }
  return Refuse(fmt::format("unknown field '{}'", name));
}

}  // namespace

std::span<const NumberField> NumberFields() { return kFields; }

std::string_view Name(Verb verb) { return kNames[static_cast<size_t>(verb)]; }

std::string Describe(const Action& action) {
  std::string text(Name(action.verb));
  for (const NumberField& field : kFields) {
    if (action.*field.member != 0) {
      text += fmt::format(" {}={}", field.name, action.*field.member);
    }
    const bool after_peer = field.name == "peer";
    if (after_peer && action.type != raft::MessageType::kHup) {
      text += fmt::format(" type={}", raft::Name(action.type));
    }
  }
  if (action.delay != 0) text += fmt::format(" delay={}", action.delay);
  if (action.hold != 0) text += fmt::format(" hold={}", action.hold);
  return action.until_idle ? text + " until_idle" : text;
}

std::vector<std::string_view> WordsOfAction(std::string_view text) {
  std::vector<std::string_view> words;
  for (const auto word : std::views::split(text, ' ')) {
    if (!word.empty()) words.emplace_back(word.begin(), word.end());
  }
  return words;
}

raft::Result<Action> ParseAction(std::string_view text) {
  Action action;
  bool first = true;
  for (const std::string_view word : WordsOfAction(text)) {
    if (first) {
      first = false;
      uint64_t verb = 1;
      while (verb < kAllVerbs && kNames[verb] != word) ++verb;
      if (verb == kAllVerbs)
        return Refuse(fmt::format("unknown verb '{}'", word));
      action.verb = static_cast<Verb>(verb);
    } else if (word == "until_idle") {
      action.until_idle = true;
    } else if (auto parsed = ParseField(word, action); !parsed) {
      return std::unexpected(parsed.error());
    }
  }
  if (first) return Refuse("expected a verb");
  return action;
}

raft::NodeId ReceiverOf(const Action& action) {
  switch (action.verb) {
    case Verb::kDeliver:
      return action.peer;
    case Verb::kDrop:
    case Verb::kDuplicate:
    case Verb::kCut:
    case Verb::kHeal:
    case Verb::kIsolate:
    case Verb::kPartition:
    case Verb::kMend:
    case Verb::kAbandon:
    case Verb::kSettle:
      return raft::kNone;
    case Verb::kRun:
      return std::has_single_bit(action.option) ? std::bit_width(action.option)
                                                : raft::kNone;
    default:
      return action.node;
  }
}

}  // namespace harness
