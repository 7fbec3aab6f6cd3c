#include "invariants/keys/message_key.h"

#include <algorithm>
#include <cstddef>
#include <set>
#include <vector>

namespace invariants {
namespace {

constexpr KeyedMessage kKeyedMessages[] = {
#include "invariants/keys/message_keys.inc"
};

bool IsDigit(char c) { return c >= '0' && c <= '9'; }
bool IsLetter(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

// The fixed parts of a message: the text between its arguments and numbers.
struct MessagePattern {
  std::string_view key;
  std::vector<std::string_view> parts;
  size_t length = 0;  // Of all parts.
};

MessagePattern PatternOf(const KeyedMessage& message) {
  MessagePattern pattern;
  pattern.key = message.key;
  std::string_view rest = message.format;
  while (!rest.empty()) {
    size_t end = std::min(rest.find_first_of("{}0123456789"), rest.size());
    if (end > 0) pattern.parts.push_back(rest.substr(0, end));
    pattern.length += end;
    if (end < rest.size() && rest[end] == '{') end = rest.find('}', end);
    if (end >= rest.size()) break;
    rest.remove_prefix(end + 1);
  }
  return pattern;
}

// Longest first, because a short message can be a part of a longer one.
std::vector<MessagePattern> SortedPatterns() {
  std::vector<MessagePattern> patterns;
  for (const KeyedMessage& message : kKeyedMessages) {
    // The checks of fuzz targets are listed for campaigns only.
    if (message.format.empty() || message.key.contains("_fuzz-")) continue;
    patterns.push_back(PatternOf(message));
  }
  std::ranges::sort(patterns, [](const auto& a, const auto& b) {
    return a.length != b.length ? a.length > b.length : a.key < b.key;
  });
  return patterns;
}

// If `text` contains the parts in order, blanks their letters and returns true.
// Punctuation stays, because it may belong to another message in the text.
bool Consume(const MessagePattern& pattern, std::string& text) {
  size_t end = 0;
  for (const std::string_view part : pattern.parts) {
    end = text.find(part, end);
    if (end == std::string::npos) return false;
    end += part.size();
  }
  // Going backwards finds the tightest match, which spares the words of an
  // enclosing message.
  for (auto part = pattern.parts.rbegin(); part != pattern.parts.rend();
       ++part) {
    end = text.rfind(*part, end - part->size());
    std::ranges::replace_if(std::span(text).subspan(end, part->size()),
                            IsLetter, '\0');
  }
  return true;
}

// Returns the end of the number that starts at `begin`, or `begin` if none
// does. A word of lowercase hexadecimal digits counts if it has a decimal one.
size_t EndOfNumber(std::string_view text, size_t begin) {
  size_t end = begin;
  while (end < text.size() && IsDigit(text[end])) ++end;
  if (begin > 0 && (IsDigit(text[begin - 1]) || IsLetter(text[begin - 1]))) {
    return end;
  }
  size_t word = begin;
  bool digits = false;
  while (word < text.size() &&
         (IsDigit(text[word]) || (text[word] >= 'a' && text[word] <= 'f'))) {
    digits |= IsDigit(text[word++]);
  }
  const bool whole = word == text.size() || !IsLetter(text[word]);
  return whole && digits ? word : end;
}

}  // namespace

std::string WithoutNumbers(std::string_view text) {
  std::string masked;
  for (size_t i = 0; i < text.size();) {
    const size_t end = EndOfNumber(text, i);
    masked += end == i ? text[i] : '#';
    i = std::max(end, i + 1);
  }
  return masked;
}

std::span<const KeyedMessage> KeyedMessages() { return kKeyedMessages; }

std::string KeyOfMessage(std::string_view text) {
  static const std::vector<MessagePattern> patterns = SortedPatterns();
  std::set<std::string_view> keys;
  std::string rest(text);
  for (const MessagePattern& pattern : patterns) {
    if (!Consume(pattern, rest)) continue;
    keys.insert(pattern.key.substr(0, pattern.key.find('/')));
  }
  if (keys.empty()) return "unlisted " + WithoutNumbers(text);
  for (size_t at = rest.find("Msg"); at != std::string::npos;) {
    size_t end = at;
    while (end < rest.size() && IsLetter(rest[end])) ++end;
    keys.insert(text.substr(at, end - at));
    at = rest.find("Msg", end);
  }
  std::string joined;
  for (const std::string_view key : keys) {
    if (!joined.empty()) joined += '+';
    joined += key;
  }
  return joined;
}

}  // namespace invariants
