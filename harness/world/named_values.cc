#include "harness/world/named_values.h"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <charconv>
#include <system_error>

namespace harness {
namespace {

constexpr std::string_view kNodePrefix = "node";
constexpr uint64_t kNodeSetBits = 64;

// Returns the bit of a node that is written as `3` or `node3`.
std::optional<uint64_t> ParseNodeBit(std::string_view text) {
  if (text.starts_with(kNodePrefix)) text.remove_prefix(kNodePrefix.size());
  const char* const end = text.data() + text.size();
  uint64_t node = 0;
  const auto [rest, error] =
      std::from_chars(text.data(), text.data() + text.size(), node);
  if (error != std::errc() || rest != end || node == 0 || node > kNodeSetBits) {
    return std::nullopt;
  }
  return uint64_t{1} << (node - 1);
}

std::optional<uint64_t> ParseNodeList(std::string_view text) {
  if (!text.contains(',') && !text.starts_with(kNodePrefix)) {
    return std::nullopt;
  }
  uint64_t mask = 0;
  while (true) {
    const size_t comma = text.find(',');
    const std::optional<uint64_t> bit = ParseNodeBit(text.substr(0, comma));
    if (!bit) return std::nullopt;
    mask |= *bit;
    if (comma == std::string_view::npos) return mask;
    text.remove_prefix(comma + 1);
  }
}

std::string FormatNodeList(uint64_t mask) {
  std::string list;
  for (uint64_t rest = mask; rest != 0; rest &= rest - 1) {
    if (!list.empty()) list += ',';
    list += std::to_string(std::countr_zero(rest) + 1);
  }
  return std::has_single_bit(mask) ? std::string(kNodePrefix) + list : list;
}

}  // namespace

std::optional<uint64_t> ParseValueName(const ValueNames& names,
                                       std::string_view text) {
  const auto choice = std::ranges::find(names.choices, text);
  if (choice != names.choices.end()) {
    return static_cast<uint64_t>(choice - names.choices.begin());
  }
  if (!names.is_node_set) return std::nullopt;
  if (text == "none") return 0;
  if (text == "all" && names.all_nodes != 0) return names.all_nodes;
  return ParseNodeList(text);
}

std::string FormatValue(const ValueNames& names, uint64_t value) {
  if (value < names.choices.size()) return std::string(names.choices[value]);
  if (!names.is_node_set) return std::to_string(value);
  if (value == 0) return "none";
  return value == names.all_nodes ? "all" : FormatNodeList(value);
}

std::string ListChoices(const ValueNames& names) {
  std::string list;
  for (size_t i = 0; i < names.choices.size(); ++i) {
    if (i != 0) list += i + 1 == names.choices.size() ? " or " : ", ";
    list += names.choices[i];
  }
  return list;
}

std::string AllowedValues(const ValueNames& names, uint64_t least,
                          uint64_t most) {
  if (names.is_node_set) {
    return fmt::format(
        "{}none, a list of nodes (1,3), one node (node1 to node{}) or a bit "
        "mask ({} to {})",
        names.all_nodes == 0 ? "" : "all, ", std::bit_width(most), least, most);
  }
  if (names.choices.empty()) {
    return fmt::format("a number from {} to {}", least, most);
  }
  return fmt::format("{} ({} {} {})", ListChoices(names), least,
                     most == least + 1 ? "or" : "to", most);
}

}  // namespace harness
