#include "harness/backends/subject/protocol/json_reader.h"

#include <fmt/format.h>

#include <charconv>
#include <optional>
#include <system_error>
#include <utility>

#include "harness/backends/subject/protocol/codec.h"

namespace harness::subject {
namespace {

constexpr int64_t kIntegerEnd = int64_t{1} << 53;
constexpr int kDepthMax = 64;
constexpr std::string_view kEscapeLetters = "\"\\/bfnrt";
constexpr std::string_view kEscapeValues = "\"\\/\b\f\n\r\t";

bool IsDecimal(char c) { return c >= '0' && c <= '9'; }

// The code unit of the `\uXXXX` with which `text` starts.
std::optional<uint32_t> CodeUnit(std::string_view text) {
  if (text.size() < 6 || !text.starts_with("\\u")) return std::nullopt;
  uint32_t unit = 0;
  const char* const end = text.data() + 6;
  const auto parsed = std::from_chars(text.data() + 2, end, unit, 16);
  if (parsed.ec != std::errc() || parsed.ptr != end) return std::nullopt;
  return unit;
}

void AppendUtf8(uint32_t code, std::string& out) {
  const int tail = code < 0x80 ? 0 : code < 0x800 ? 1 : code < 0x10000 ? 2 : 3;
  const uint32_t lead = tail == 0 ? 0 : (0xff80U >> tail) & 0xff;
  out += static_cast<char>(lead | code >> 6 * tail);
  for (int i = tail - 1; i >= 0; --i) {
    out += static_cast<char>(0x80 | (code >> 6 * i & 0x3f));
  }
}

// REQUIRES: the escapes in `raw` are valid.
std::string_view Unescape(std::string_view raw, std::string& out) {
  if (!raw.contains('\\')) return raw;
  out.clear();
  while (!raw.empty()) {
    size_t length = 1;
    if (const std::optional<uint32_t> unit = CodeUnit(raw)) {
      const uint32_t low = CodeUnit(raw.substr(6)).value_or(0);
      const bool pair = *unit >> 10 == 0x36 && low >> 10 == 0x37;
      AppendUtf8(
          pair ? 0x10000 + ((*unit & 0x3ff) << 10 | (low & 0x3ff)) : *unit,
          out);
      length = pair ? 12 : 6;
    } else if (raw[0] == '\\') {
      out += kEscapeValues[kEscapeLetters.find(raw[1])];
      length = 2;
    } else {
      out += raw[0];
    }
    raw.remove_prefix(length);
  }
  return out;
}

}  // namespace

void JsonReader::Fail(std::string why) {
  if (!ok()) return;
  error_ = std::move(why);
  at_ = text_.size();
}

void JsonReader::Reject(std::string_view expected) {
  Fail(field_.empty()
           ? fmt::format("the line must be {} in JSON", expected)
           : fmt::format("`{}` must be {}", Printable(field_, 40), expected));
}

void JsonReader::Malformed() {
  Fail(at_ >= text_.size() ? "the line ends inside the JSON"
                           : fmt::format("invalid JSON at column {}", at_ + 1));
}

char JsonReader::Peek() {
  for (; at_ < text_.size(); ++at_) {
    const char c = text_[at_];
    if (c != ' ' && c != '\t' && c != '\r' && c != '\n') return c;
  }
  return 0;
}

bool JsonReader::Take(char c) {
  if (Peek() != c) return false;
  ++at_;
  return true;
}

bool JsonReader::Take(std::string_view word) {
  if (Peek() != word[0] || !text_.substr(at_).starts_with(word)) return false;
  at_ += word.size();
  return true;
}

bool JsonReader::Null() { return Take("null"); }

bool JsonReader::Open(char open, char close, std::string_view expected) {
  if (Take(open)) return !Take(close);
  if (!Null()) Reject(expected);
  return false;
}

bool JsonReader::Continues(char close) {
  if (Take(',')) return true;
  if (!Take(close)) Malformed();
  return false;
}

void JsonReader::Punctuation(char expected, std::string_view shape) {
  if (!Take(expected)) Reject(shape);
}

std::string_view JsonReader::FieldName() {
  if (Peek() != '"') Malformed();
  field_ = RawString();
  if (!Take(':')) Malformed();
  return Unescape(field_, unescaped_);
}

int64_t JsonReader::Integer(int64_t least) {
  if (Null()) return 0;
  const size_t begin = at_;
  if (Peek() == '-' || IsDecimal(Peek())) SkipNumber();
  int64_t value = 0;
  const char* const end = text_.data() + at_;
  const auto parsed = std::from_chars(text_.data() + begin, end, value);
  if (ok() && parsed.ec == std::errc() && parsed.ptr == end && value >= least &&
      value < kIntegerEnd) {
    return value;
  }
  Reject(fmt::format("an integer of at least {} and below 2^53", least));
  return 0;
}

bool JsonReader::Boolean() {
  if (Take("true") || Take('1')) return true;
  if (!Take("false") && !Take('0') && !Null()) Reject("true or false");
  return false;
}

std::string_view JsonReader::RawString() {
  if (!Take('"')) {
    if (!Null()) Reject("a string");
    return {};
  }
  const size_t begin = at_;
  while (at_ < text_.size() && static_cast<uint8_t>(text_[at_]) >= ' ') {
    const char c = text_[at_];
    if (c == '"') return text_.substr(begin, at_++ - begin);
    if (c != '\\') {
      ++at_;
    } else if (at_ + 1 < text_.size() &&
               kEscapeLetters.contains(text_[at_ + 1])) {
      at_ += 2;
    } else if (CodeUnit(text_.substr(at_))) {
      at_ += 6;
    } else {
      break;
    }
  }
  Malformed();
  return {};
}

std::string_view JsonReader::String() {
  return Unescape(RawString(), unescaped_);
}

bool JsonReader::SkipDigits() {
  const size_t begin = at_;
  while (at_ < text_.size() && IsDecimal(text_[at_])) ++at_;
  return at_ > begin;
}

void JsonReader::SkipNumber() {
  // Unlike Take, this allows no white space.
  const auto skip = [this](char one, char other) {
    const bool found =
        at_ < text_.size() && (text_[at_] == one || text_[at_] == other);
    at_ += found ? 1 : 0;
    return found;
  };
  skip('-', '-');
  if (!skip('0', '0') && !SkipDigits()) return Malformed();
  if (skip('.', '.') && !SkipDigits()) return Malformed();
  if (skip('e', 'E')) {
    skip('+', '-');
    if (!SkipDigits()) Malformed();
  }
}

void JsonReader::SkipValue(int depth) {
  if (depth > kDepthMax) return Reject("nested at most 64 levels deep");
  switch (Peek()) {
    case '{':
      return Object([&](std::string_view) { SkipValue(depth + 1); });
    case '[':
      return Array([&] { SkipValue(depth + 1); });
    case '"':
      RawString();
      return;
    default:
      if (!Null() && !Take("true") && !Take("false")) SkipNumber();
  }
}

std::string_view JsonReader::Skip() {
  Peek();
  const size_t begin = at_;
  SkipValue(0);
  return ok() ? text_.substr(begin, at_ - begin) : std::string_view();
}

void JsonReader::End() {
  Peek();
  if (at_ != text_.size()) Malformed();
}

}  // namespace harness::subject
