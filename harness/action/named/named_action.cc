#include "harness/action/named/named_action.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <ranges>
#include <set>

namespace harness {
namespace {

// Takes the fields in the form `unused=index:44,nth:1`.
constexpr std::string_view kUnusedKey = "unused";

std::unexpected<raft::Error> BadAction(std::string why) {
  return raft::Fail(raft::ErrorCode::kBadBytes, std::move(why));
}

std::string ValuesOf(const Parameter& parameter) {
  if (!parameter.choices.empty()) {
    return fmt::to_string(fmt::join(parameter.choices, "|"));
  }
  if (!parameter.values.empty()) {
    return fmt::to_string(fmt::join(parameter.values, "|"));
  }
  if (parameter.count == 0) return "N";
  return fmt::format("{}..{}", parameter.first,
                     parameter.first + parameter.count - 1);
}

template <typename Value>
std::optional<uint64_t> PositionIn(std::span<const Value> all, Value value) {
  const auto found = std::ranges::find(all, value);
  if (found == all.end()) return std::nullopt;
  return static_cast<uint64_t>(found - all.begin());
}

std::optional<uint64_t> DigitOf(const Parameter& parameter,
                                std::string_view text) {
  if (!parameter.choices.empty()) return PositionIn(parameter.choices, text);
  uint64_t value = 0;
  const auto [end, error] =
      std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc() || end != text.data() + text.size()) {
    return std::nullopt;
  }
  if (!parameter.values.empty()) return PositionIn(parameter.values, value);
  const uint64_t most = parameter.count != 0 ? parameter.count - 1
                                             : UINT64_MAX / parameter.stride;
  if (value < parameter.first || value - parameter.first > most) {
    return std::nullopt;
  }
  return value - parameter.first;
}

Action WithUsedDigits(const Action& action, const NamedAction& row) {
  Action used = {.verb = row.verb,
                 .until_idle = action.until_idle,
                 .option = row.option.value_or(0)};
  for (const Parameter& parameter : row.parameters) {
    used = WithDigits(used, {{parameter, parameter.DigitIn(action)}});
  }
  return used;
}

raft::Result<Action> ParseParameter(const NamedAction& row,
                                    std::string_view name,
                                    std::string_view value,
                                    const Action& action) {
  const auto parameter =
      std::ranges::find(row.parameters, name, &Parameter::name);
  if (parameter == row.parameters.end()) {
    return BadAction(fmt::format("{} has no parameter '{}'; expected: {} {}",
                                 row.name, name, row.name, Synopsis(row)));
  }
  const std::optional<uint64_t> digit = DigitOf(*parameter, value);
  if (digit) return WithDigits(action, {{*parameter, *digit}});
  return BadAction(fmt::format("expected {}={}, not '{}'", name,
                               ValuesOf(*parameter), value));
}

raft::Result<Action> AddUnused(std::string_view text, const Action& used,
                               const ActionTable& table) {
  std::string fields(text);
  std::ranges::replace(fields, ',', ' ');
  std::ranges::replace(fields, ':', '=');
  raft::Result<Action> action =
      ParseAction(fmt::format("{} {}", Name(used.verb), fields));
  if (!action) return action;
  action->until_idle = used.until_idle;
  for (const NumberField& field : NumberFields()) {
    (*action).*field.member += used.*field.member;
  }
  if (table.Find(*action) == nullptr || WithoutUnused(*action, table) != used) {
    return BadAction(fmt::format("unused={} would change the action", text));
  }
  return action;
}

raft::Result<Action> ParseRow(const NamedAction& row,
                              std::span<const std::string_view> words,
                              const ActionTable& table) {
  raft::Result<Action> action = WithUsedDigits({}, row);
  std::set<std::string_view> names;
  std::optional<std::string_view> unused;
  for (const std::string_view word : words) {
    if (word == "until_idle") {
      action->until_idle = true;
      continue;
    }
    const size_t equals = word.find('=');
    const std::string_view name = word.substr(0, equals);
    if (equals == std::string_view::npos) {
      return BadAction(fmt::format("expected name=value, not '{}'", word));
    }
    if (!names.insert(name).second) {
      return BadAction(fmt::format("{} is given twice", name));
    }
    if (name == kUnusedKey) {
      unused = word.substr(equals + 1);
      continue;
    }
    action = ParseParameter(row, name, word.substr(equals + 1), *action);
    if (!action) return action;
  }
  return unused ? AddUnused(*unused, *action, table) : action;
}

std::string WithOptionName(const Action& action, const ActionTable& table) {
  std::string text = Describe(action);
  const std::string name = NameOfOption(action, table.option_names);
  if (name.empty()) return text;
  if (action.option == 0)
    return action.verb == Verb::kChange ? text + " option=" + name : text;
  const std::string number = fmt::format("option={}", action.option);
  return text.replace(text.find(number), number.size(), "option=" + name);
}

raft::Result<Action> ParseWithOptionName(
    Verb verb, std::span<const std::string_view> words,
    const ActionTable& table) {
  constexpr std::string_view kKey = "option=";
  std::string text;
  for (const std::string_view word : words) {
    if (!word.starts_with(kKey) ||
        word.find_first_not_of("0123456789", kKey.size()) ==
            std::string_view::npos) {
      text += fmt::format("{} ", word);
      continue;
    }
    const raft::Result<uint64_t> option =
        ParseOptionName(verb, word.substr(kKey.size()), table.option_names);
    if (!option) return std::unexpected(option.error());
    text += fmt::format("{}{} ", kKey, *option);
  }
  return ParseAction(text);
}

}  // namespace

Action WithDigits(
    Action action,
    std::initializer_list<std::pair<Parameter, uint64_t>> digits) {
  for (const auto& [parameter, digit] : digits) {
    action.*parameter.field += digit * parameter.stride;
  }
  return action;
}

// A node or a peer that does not exist makes a no-op, so neither is unused.
const NamedAction* ActionTable::Find(const Action& action) const {
  const auto row = std::ranges::find_if(rows, [&](const NamedAction& one) {
    return one.verb == action.verb &&
           (!one.option || *one.option == row_option(action));
  });
  if (row == rows.end() || action.delay != 0 || action.hold != 0 ||
      action.type != raft::MessageType::kHup) {
    return nullptr;
  }
  const auto has_name = [&](const Parameter& one) {
    return one.choices.empty() || one.DigitIn(action) < one.choices.size();
  };
  const Action used = WithUsedDigits(action, *row);
  const bool fits = used.node == action.node && used.peer == action.peer &&
                    std::ranges::all_of(row->parameters, has_name);
  return fits ? &*row : nullptr;
}

Action WithoutUnused(const Action& action, const ActionTable& table) {
  const NamedAction* const row = table.Find(action);
  return row == nullptr ? action : WithUsedDigits(action, *row);
}

std::string Describe(const Action& action, const ActionTable& table) {
  const NamedAction* const row = table.Find(action);
  if (row == nullptr) return WithOptionName(action, table);
  std::string text(row->name);
  for (const Parameter& parameter : row->parameters) {
    const uint64_t value = parameter(action);
    if (!parameter.choices.empty()) {
      text += fmt::format(" {}={}", parameter.name, parameter.choices[value]);
    } else if (value != 0) {
      text += fmt::format(" {}={}", parameter.name, value);
    }
  }
  const Action used = WithUsedDigits(action, *row);
  std::vector<std::string> unused;
  for (const NumberField& field : NumberFields()) {
    if (const uint64_t rest = action.*field.member - used.*field.member) {
      unused.push_back(fmt::format("{}:{}", field.name, rest));
    }
  }
  if (!unused.empty())
    text += fmt::format(" {}={}", kUnusedKey, fmt::join(unused, ","));
  return action.until_idle ? text + " until_idle" : text;
}

raft::Result<Action> ParseAction(std::string_view text,
                                 const ActionTable& table) {
  const std::vector<std::string_view> words = WordsOfAction(text);
  if (words.empty()) return ParseAction(text);
  const auto row = std::ranges::find(table.rows, words[0], &NamedAction::name);
  if (row != table.rows.end()) {
    return ParseRow(*row, std::span(words).subspan(1), table);
  }
  if (const auto bare = ParseAction(words[0]))
    return ParseWithOptionName(bare->verb, words, table);
  return BadAction(fmt::format(
      "unknown verb '{}'; this backend's own actions are {}", words[0],
      fmt::join(table.rows | std::views::transform(&NamedAction::name), ", ")));
}

std::string Synopsis(const NamedAction& row) {
  std::vector<std::string> words;
  words.reserve(row.parameters.size());
  for (const Parameter& parameter : row.parameters) {
    words.push_back(fmt::format("{}={}", parameter.name, ValuesOf(parameter)));
  }
  return fmt::to_string(fmt::join(words, " "));
}

}  // namespace harness
