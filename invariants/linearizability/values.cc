#include "invariants/linearizability/values.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <tuple>

namespace lin {
namespace {

uint64_t HashOf(Value list, Value element) {
  const uint64_t mixed = static_cast<uint64_t>(list) * 0x9e3779b97f4a7c15 +
                         static_cast<uint64_t>(element);
  const uint64_t again = (mixed ^ mixed >> 32) * 0xd6e8feb86659fd93;
  return again ^ again >> 29;
}

// True if nobody can take the text for a number, a word as `nil` or a list.
bool IsPlain(std::string_view text) {
  const auto is_letter = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' ||
           static_cast<unsigned char>(c) >= 0x80;
  };
  if (text.empty() || !is_letter(text[0])) return false;
  for (const char c : text) {
    if (static_cast<unsigned char>(c) <= ' ' || c == '\x7f') return false;
  }
  return text.find_first_of("\"[](){},;\\") == std::string_view::npos &&
         text != "nil" && text != "true" && text != "false";
}

std::string Quoted(std::string_view text) {
  std::string quoted = "\"";
  for (const char c : text) {
    if (c == '"' || c == '\\') quoted += '\\';
    if (c == '\n') {
      quoted += "\\n";
    } else if (c == '\t') {
      quoted += "\\t";
    } else if (c == '\r') {
      quoted += "\\r";
    } else if (static_cast<unsigned char>(c) < ' ') {
      quoted += fmt::format("\\u{:04x}", c);
    } else {
      quoted += c;
    }
  }
  return quoted + '"';
}

// Keeps both ends of a long text. The hash distinguishes texts that differ only
// in the middle.
std::string Shortened(std::string_view text, bool quotes) {
  constexpr size_t kEndBytes = 20;
  const auto at_character = [&](size_t place) {
    for (int i = 0; i < 3 && (text[place] & 0xc0) == 0x80; ++i) --place;
    return place;
  };
  uint32_t hash = 2166136261;  // FNV-1a.
  for (const unsigned char byte : text) hash = (hash ^ byte) * 16777619;
  const std::string ends =
      fmt::format("{}...{}", text.substr(0, at_character(kEndBytes)),
                  text.substr(at_character(text.size() - kEndBytes)));
  return fmt::format("{} ({} bytes, hash {:08x})", quotes ? Quoted(ends) : ends,
                     text.size(), hash);
}

}  // namespace

Value Values::Named(char kind, std::string_view text) {
  const auto hash = [](char of_kind, std::string_view of_text) {
    return std::hash<std::string_view>{}(of_text) +
           static_cast<unsigned char>(of_kind);
  };
  const uint32_t number = name_numbers_.Find(
      hash(kind, text),
      [&](uint32_t i) {
        return names_[i][0] == kind &&
               std::string_view(names_[i]).substr(1) == text;
      },
      [&](uint32_t i) {
        return hash(names_[i][0], std::string_view(names_[i]).substr(1));
      });
  if (number == names_.size()) {
    std::string& name = names_.emplace_back();
    name.reserve(text.size() + 1);
    name += kind;
    name += text;
  }
  return kFirstName + static_cast<Value>(number);
}

Value Values::Name(std::string_view text) { return Named(kText, text); }

Value Values::Literal(std::string_view notation) {
  return Named(kLiteral, notation);
}

Value Values::Append(Value list, Value element) {
  const Node node{list, element};
  const uint32_t number = list_numbers_.Find(
      HashOf(list, element), [&](uint32_t i) { return lists_[i] == node; },
      [&](uint32_t i) { return HashOf(lists_[i].list, lists_[i].element); });
  if (number == lists_.size()) lists_.push_back(node);
  return kFirstList + static_cast<Value>(number);
}

Value Values::Concat(Value list, Value tail) {
  if (tail == kNil) return list;
  const auto [rest, last] = Parts(tail);
  if (rest == kNil) return Append(list, last);
  for (const Value element : Elements(tail)) list = Append(list, element);
  return list;
}

Value Values::Collection(std::string_view mark,
                         std::span<const Value> elements) {
  Value list = Append(kNil, Literal(mark));
  for (const Value element : elements) list = Append(list, element);
  return list;
}

std::vector<Value> Values::Elements(Value list) const {
  std::vector<Value> elements;
  while (list != kNil) {
    const auto [rest, element] = Parts(list);
    elements.push_back(element);
    list = rest;
  }
  std::reverse(elements.begin(), elements.end());
  return elements;
}

std::string_view Values::MarkOf(Value list) const {
  if (!IsList(list)) return {};
  Value first = kNil;
  while (list != kNil) std::tie(list, first) = Parts(list);
  if (!IsName(first) || names_[IndexOf(first)][0] != kLiteral) return {};
  const std::string_view mark = NameOf(first);
  const bool is_mark =
      mark == "{" || (mark.starts_with('#') && !mark.starts_with("##"));
  return is_mark ? mark : std::string_view();
}

std::string Values::Written(Value value, size_t shown) const {
  if (value == kNil) return nil_;
  if (value == kUnseen) return "?";
  if (IsList(value)) return WrittenList(value, shown);
  if (!IsName(value)) return fmt::to_string(value);
  const std::string_view name = NameOf(value);
  constexpr size_t kShownBytesMax = 80;
  if (shown != kAll && name.size() > kShownBytesMax) {
    return Shortened(name, IsText(value));
  }
  return IsText(value) && !IsPlain(name) ? Quoted(name) : std::string(name);
}

std::string Values::WrittenList(Value list, size_t shown) const {
  const std::vector<Value> elements = Elements(list);
  const std::string_view mark = MarkOf(list);
  const bool tagged = mark.size() > 1 && mark != "#{";
  std::string text = mark.empty() ? "[" : std::string(mark);
  if (tagged) text += ' ';
  for (size_t i = mark.empty() ? 0 : 1; i < elements.size(); ++i) {
    if (text.back() != '[' && text.back() != '{' && text.back() != ' ') {
      text += ' ';
    }
    if (elements.size() > 2 * shown + 1 && i == shown) {
      i = elements.size() - shown;
      text += fmt::format("({} more) ", elements.size() - 2 * shown);
    }
    text += Written(elements[i], shown);
  }
  if (tagged) return text;
  return text + (mark.empty() ? ']' : '}');
}

}  // namespace lin
