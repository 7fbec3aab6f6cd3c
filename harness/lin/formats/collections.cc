#include "harness/lin/formats/collections.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <numeric>
#include <string>
#include <utility>

namespace harness {
namespace {

std::string_view WithoutBlanks(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(' '), text.size()));
  return text.substr(0, text.find_last_not_of(' ') + 1);
}

// What stands between brackets, apart by commas, or by blanks if there are
// none; also in quotes. Nothing if there are no brackets.
std::optional<std::vector<std::string_view>> PartsOf(std::string_view text) {
  constexpr std::string_view kOpen = "[({";
  constexpr std::string_view kClose = "])}";
  if (text.starts_with("#{")) text.remove_prefix(1);
  const size_t kind = text.empty() ? kOpen.npos : kOpen.find(text[0]);
  if (kind == kOpen.npos || text.size() < 2 || text.back() != kClose[kind]) {
    return std::nullopt;
  }
  text = WithoutBlanks(text.substr(1, text.size() - 2));
  const char between = text.find(',') == text.npos ? ' ' : ',';
  std::vector<std::string_view> parts;
  while (!text.empty()) {
    const bool is_quoted = text[0] == '"' || text[0] == '\'';
    const size_t quote = is_quoted ? text.find(text[0], 1) : text.npos;
    const size_t end = std::min(
        text.find(between, quote == text.npos ? 0 : quote), text.size());
    parts.push_back(quote == text.npos ? WithoutBlanks(text.substr(0, end))
                                       : text.substr(1, quote - 1));
    text = WithoutBlanks(text.substr(std::min(end + 1, text.size())));
  }
  return parts;
}

}  // namespace

lin::Value IntegerOf(lin::Values& values, std::string_view digits) {
  const bool negative = digits.starts_with('-');
  if (negative || digits.starts_with('+')) digits.remove_prefix(1);
  digits.remove_prefix(
      std::min(digits.find_first_not_of('0'), digits.size() - 1));
  lin::Value number = 0;
  const auto [end, error] =
      std::from_chars(digits.data(), digits.data() + digits.size(), number);
  if (error == std::errc{}) {
    if (negative) number = -number;
    if (lin::Values::IsInteger(number)) return number;
  }
  return values.Literal(fmt::format("{}{}", negative ? "-" : "", digits));
}

lin::Value NumberInText(lin::Values& values, lin::Value value) {
  if (!values.IsText(value)) return value;
  const std::string_view text = values.NameOf(value);
  const size_t sign = text.starts_with('-') ? 1 : 0;
  if (text.size() == sign ||
      text.find_first_not_of("0123456789", sign) != std::string_view::npos) {
    return value;
  }
  return IntegerOf(values, text);
}

lin::Value FloatOf(lin::Values& values, double number) {
  if (std::isnan(number)) return values.Literal("##NaN");
  if (std::isinf(number))
    return values.Literal(number < 0 ? "##-Inf" : "##Inf");
  std::string notation = fmt::format("{}", number == 0 ? 0.0 : number);
  if (notation.find_first_of(".e") == std::string::npos) notation += ".0";
  return values.Literal(notation);
}

lin::Value RatioOf(lin::Values& values, std::string_view notation) {
  const char* const end = notation.data() + notation.size();
  int64_t above = 0;
  int64_t below = 0;
  const auto first = std::from_chars(notation.data(), end, above);
  const auto second = std::from_chars(first.ptr + 1, end, below);
  constexpr int64_t kMost = int64_t{1} << 60;
  if (first.ec != std::errc{} || second.ec != std::errc{} || below == 0 ||
      above < -kMost || above > kMost) {
    return values.Literal(notation);
  }
  const int64_t common = std::gcd(above, below);
  if (below == common) return above / common;
  return values.Literal(fmt::format("{}/{}", above / common, below / common));
}

lin::Value ListOf(lin::Values& values, std::span<const lin::Value> elements) {
  if (elements.empty()) return values.EmptyList();
  lin::Value list = lin::kNil;
  for (const lin::Value element : elements) list = values.Append(list, element);
  return list;
}

std::optional<lin::Value> MapOf(lin::Values& values,
                                std::span<const lin::Value> elements) {
  std::vector<std::pair<lin::Value, lin::Value>> pairs;
  for (size_t i = 0; i + 1 < elements.size(); i += 2) {
    pairs.emplace_back(elements[i], elements[i + 1]);
  }
  std::sort(pairs.begin(), pairs.end());
  std::vector<lin::Value> sorted;
  for (const auto& [name, value] : pairs) {
    if (!sorted.empty() && sorted[sorted.size() - 2] == name) {
      return std::nullopt;
    }
    sorted.push_back(name);
    sorted.push_back(value);
  }
  return values.Collection("{", sorted);
}

std::optional<lin::Value> SetOf(lin::Values& values,
                                std::vector<lin::Value> elements) {
  std::sort(elements.begin(), elements.end());
  if (std::adjacent_find(elements.begin(), elements.end()) != elements.end()) {
    return std::nullopt;
  }
  return values.Collection("#{", elements);
}

lin::Value ListInText(lin::Values& values, lin::Value text) {
  const auto parts = PartsOf(values.NameOf(text));
  if (!parts) return values.Append(lin::kNil, text);
  lin::Value list = lin::kNil;
  for (const std::string_view part : *parts) {
    list = values.Append(list, values.Name(part));
  }
  return list;
}

std::optional<std::pair<lin::Value, lin::Value>> PairInText(lin::Values& values,
                                                            lin::Value text) {
  const auto parts = PartsOf(values.NameOf(text));
  if (!parts || parts->size() != 2) return std::nullopt;
  const lin::Value first = values.Name((*parts)[0]);
  return std::pair(first, values.Name((*parts)[1]));
}

std::vector<lin::Value> MembersOf(const lin::Values& values, lin::Value map) {
  return values.MarkOf(map) == "{" ? values.Elements(map)
                                   : std::vector<lin::Value>();
}

std::string_view MemberName(const lin::Values& values, lin::Value name) {
  if (!lin::Values::IsName(name)) return "?";
  const std::string_view text = values.NameOf(name);
  return text.substr(text.starts_with(':') ? 1 : 0);
}

std::optional<lin::Value> Get(const lin::Values& values, lin::Value map,
                              std::string_view name) {
  const std::vector<lin::Value> members = MembersOf(values, map);
  for (size_t i = 1; i + 1 < members.size(); i += 2) {
    if (MemberName(values, members[i]) == name) return members[i + 1];
  }
  return std::nullopt;
}

}  // namespace harness
