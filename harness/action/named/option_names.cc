#include "harness/action/named/option_names.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <initializer_list>
#include <optional>
#include <ranges>
#include <utility>
#include <vector>

#include "harness/action/liveness/lasting.h"
#include "harness/action/liveness/rounds.h"
#include "harness/world/disk/file_disk.h"

namespace harness {
namespace {

// By Fault, from 1 on.
constexpr auto kLastingFaultNames = std::to_array<std::string_view>(
    {"down", "isolated", "no_receive", "no_send", "cut_links", "slow",
     "stalled", "hung_disk", "full_disk"});

std::vector<OptionName> WithCommonNames(std::initializer_list<OptionName> own) {
  using std::to_underlying;
  std::vector<OptionName> names = {
      {Verb::kCrash, "keep_none", 0},
      {Verb::kChange, "add_voter", to_underlying(Change::kAddVoter)},
      {Verb::kChange, "remove", to_underlying(Change::kRemove)},
      {Verb::kChange, "add_learner", to_underlying(Change::kAddLearner)},
      {Verb::kChange, "update", to_underlying(Change::kUpdate)},
      {Verb::kSettle, "all", to_underlying(Settling::kAll)},
      {Verb::kSettle, "quorum", to_underlying(Settling::kQuorum)},
      {Verb::kSettle, "quiet", to_underlying(Settling::kQuiet)}};
  names.insert(names.end(), own);
  return names;
}

// Splits `name:N`. The number is missing unless the text has that form.
std::pair<std::string_view, std::optional<uint64_t>> SplitOptionName(
    std::string_view text) {
  const size_t colon = text.find(':');
  if (colon == std::string_view::npos) return {text, std::nullopt};
  uint64_t number = 0;
  const auto [end, error] = std::from_chars(text.data() + colon + 1,
                                            text.data() + text.size(), number);
  if (error != std::errc() || end != text.data() + text.size())
    return {text, std::nullopt};
  return {text.substr(0, colon), number};
}

// `down:2,slow:3`.
std::string LastingFaultsText(uint64_t option) {
  const std::optional<SettleOption> phase = DecodeSettling(option);
  if (!phase) return "";
  std::vector<std::string> words;
  for (size_t i = 0; i < phase->faults.size(); ++i) {
    if (phase->faults[i] == Fault::kNone) continue;
    words.push_back(fmt::format(
        "{}:{}", kLastingFaultNames[std::to_underlying(phase->faults[i]) - 1],
        i + 1));
  }
  return fmt::to_string(fmt::join(words, ","));
}

std::optional<uint64_t> ParseLastingFaults(std::string_view text) {
  SettleOption phase = {.settling = Settling::kLasting};
  for (const auto word : std::views::split(text, ',')) {
    const auto [name, node] = SplitOptionName({word.begin(), word.end()});
    const auto* const found = std::ranges::find(kLastingFaultNames, name);
    if (found == kLastingFaultNames.end() || !node ||
        *node - 1 >= phase.faults.size() ||
        phase.faults[*node - 1] != Fault::kNone)
      return std::nullopt;
    phase.faults[*node - 1] =
        static_cast<Fault>(found - kLastingFaultNames.begin() + 1);
  }
  // An option has room for only one of the last 3 kinds.
  const uint64_t option = EncodeSettling(phase);
  if (DecodeSettling(option) != phase) return std::nullopt;
  return option;
}

std::string ExpectedOptions(Verb verb, OptionNames names) {
  std::string text = "a number";
  for (const OptionName& row : names) {
    if (row.verb != verb) continue;
    text += fmt::format(", {}", row.name);
    if (row.stride != 0)
      text +=
          fmt::format(":{}..{}", row.least,
                      row.most == UINT32_MAX ? "" : std::to_string(row.most));
  }
  if (verb != Verb::kSettle || names.empty()) return text;
  return fmt::format(
      "{}, or a list of FAULT:NODE with the faults {} (only one kind of the "
      "last 3)",
      text, fmt::join(kLastingFaultNames, ", "));
}

}  // namespace

OptionNames CoreOptionNames() {
  static const auto names =
      WithCommonNames({{Verb::kCrash, "keep_all", kKeepAll},
                       {Verb::kCrash, "keep_first", 0, 1}});
  return names;
}

OptionNames DiskOptionNames() {
  static const auto names = [] {
    std::vector<OptionName> all = WithCommonNames(
        {{Verb::kCrash, "keep_all", kKeepAll},
         {Verb::kCrash, "keep_first", FileDisk::kInOrder, 1},
         {Verb::kCrash, "keep_some", 0, 1, 1, FileDisk::kInOrder - 1}});
    constexpr auto& kCalls = FileDisk::kFailingNames;
    for (size_t call = 0; call < kCalls.size(); ++call)
      all.push_back({Verb::kRestart, kCalls[call], 1 + call, kCalls.size()});
    return all;
  }();
  return names;
}

// See NodeDisk::CutPower and NodeHost::Start.
OptionNames NodeOptionNames() {
  static const auto names =
      WithCommonNames({{Verb::kCrash, "keep_all", 1},
                       {Verb::kCrash, "keep_some", 0, 1, 2, 7},
                       {Verb::kRestart, "power_cut", 1, 2},
                       {Verb::kRestart, "disk_error", 0, 2, 1}});
  return names;
}

std::string NameOfOption(const Action& action, OptionNames names) {
  for (const OptionName& row : names) {
    if (row.verb != action.verb || action.option < row.first) continue;
    const uint64_t rest = action.option - row.first;
    if (row.stride == 0 && rest == 0) return std::string(row.name);
    if (row.stride == 0 || rest % row.stride != 0) continue;
    if (const uint64_t number = rest / row.stride;
        number >= row.least && number <= row.most)
      return fmt::format("{}:{}", row.name, number);
  }
  return action.verb == Verb::kSettle && !names.empty()
             ? LastingFaultsText(action.option)
             : "";
}

raft::Result<uint64_t> ParseOptionName(Verb verb, std::string_view text,
                                       OptionNames names) {
  const auto [name, number] = SplitOptionName(text);
  for (const OptionName& row : names) {
    if (row.verb != verb || row.name != name) continue;
    if (row.stride == 0 && !number) return row.first;
    if (row.stride != 0 && number && *number >= row.least &&
        *number <= row.most)
      return row.first + (row.stride * *number);
  }
  if (verb == Verb::kSettle && !names.empty()) {
    if (const auto option = ParseLastingFaults(text)) return *option;
  }
  return raft::Fail(
      raft::ErrorCode::kBadBytes,
      fmt::format("the option of {} must be {}; not '{}'", Name(verb),
                  ExpectedOptions(verb, names), text));
}

}  // namespace harness
