#include "harness/strategy/schedule/cluster_settings.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <memory>
#include <system_error>

namespace harness {
namespace {

constexpr uint64_t kRedrawOneIn = 8;

void Inherit(uint64_t Setup::* field, const Setup& parent, Setup& child) {
  child.*field = parent.*field;
  for (const SetupField& one : SetupFields()) {
    if (one.leader == field) child.*one.member = parent.*one.member;
  }
}

}  // namespace

std::string ToText(const ClusterSettings& cluster) {
  std::string text = Describe(cluster.setup);
  for (const auto& [name, value] : cluster.options) {
    text += fmt::format(" +{}={}", name, value);
  }
  return text;
}

raft::Result<void> SetWord(ClusterSettings& cluster, std::string_view word) {
  const size_t equals = word.find('=');
  if (!word.starts_with('+') || equals == std::string_view::npos) {
    return Set(cluster.setup, word);
  }
  cluster.options.emplace_back(word.substr(1, equals - 1),
                               word.substr(equals + 1));
  return {};
}

ClusterSettings Vary(const ClusterSettings& parent, ClusterSettings fresh,
                     Random& random) {
  for (const SetupField& field : SetupFields()) {
    if (field.leader != nullptr || field.member == &Setup::jitter_seed)
      continue;
    if (random.Below(kRedrawOneIn) == 0) continue;
    Inherit(field.member, parent.setup, fresh.setup);
  }
  for (const auto& inherited : parent.options) {
    if (random.Below(kRedrawOneIn) == 0) continue;
    for (auto& option : fresh.options) {
      if (option.first == inherited.first) option = inherited;
    }
  }
  return fresh;
}

std::vector<std::string_view> SplitAt(std::string_view separators,
                                      std::string_view text) {
  std::vector<std::string_view> parts;
  while (!text.empty()) {
    const size_t end = std::min(text.find_first_of(separators), text.size());
    if (end != 0) parts.push_back(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return parts;
}

std::optional<uint64_t> ParseDigits(std::string_view text, int base) {
  uint64_t number = 0;
  const char* const end = std::to_address(text.end());
  const auto [rest, error] =
      std::from_chars(std::to_address(text.begin()), end, number, base);
  if (error != std::errc() || rest != end) return std::nullopt;
  return number;
}

}  // namespace harness
