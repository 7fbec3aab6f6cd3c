#include "harness/lin/formats/edn_parser.h"

#include <fmt/format.h>

#include <array>
#include <charconv>
#include <cstdlib>
#include <utility>

#include "harness/lin/formats/collections.h"
#include "harness/lin/formats/unicode.h"

namespace harness {
namespace {

constexpr std::string_view kDelimiters = " \t\n\r\f\v,\"()[]{};";

// Whether a token ends before the character.
constexpr std::array<bool, 256> kEnds = [] {
  std::array<bool, 256> ends = {};
  for (const char c : kDelimiters) ends[static_cast<unsigned char>(c)] = true;
  return ends;
}();

constexpr std::array<bool, 256> kBlank = [] {
  std::array<bool, 256> blank = {};
  for (const char c : std::string_view(" \t\n\r\f\v,")) {
    blank[static_cast<unsigned char>(c)] = true;
  }
  return blank;
}();

bool IsDigit(char c) { return c >= '0' && c <= '9'; }

}  // namespace

bool EdnParser::Take(char wanted) {
  if (at_ == end_ || *at_ != wanted) return false;
  ++at_;
  return true;
}

raft::Result<bool> EdnParser::Blanks(int depth) {
  while (at_ != end_) {
    if (kBlank[static_cast<unsigned char>(*at_)]) {
      ++at_;
    } else if (*at_ == ';' ||
               (*at_ == '#' && at_ + 1 != end_ && at_[1] == ' ')) {
      while (at_ != end_ && *at_ != '\n') ++at_;
    } else if (*at_ == '#' && at_ + 1 != end_ && at_[1] == '_') {
      at_ += 2;
      if (depth >= depth_max_) return Bad(TooDeepText(depth_max_));
      const auto more = Blanks(depth + 1);
      if (!more) return more;
      if (!*more) return Bad("expected a value after '#_'");
      if (auto left_out = Read(depth + 1); !left_out) {
        return std::unexpected(left_out.error());
      }
    } else {
      return true;
    }
  }
  return false;
}

raft::Result<void> EdnParser::PassOverMetadata(int depth) {
  while (std::string_view(at_, end_).starts_with('^') ||
         std::string_view(at_, end_).starts_with("#^")) {
    if (depth >= depth_max_) return Bad(TooDeepText(depth_max_));
    at_ += *at_ == '#' ? 2 : 1;
    for (const bool is_metadata : {true, false}) {
      const auto more = Blanks(depth + 1);
      if (!more) return std::unexpected(more.error());
      if (!*more) return Bad("expected a value after '^'");
      if (!is_metadata) break;
      if (auto passed = Read(depth + 1); !passed) {
        return std::unexpected(passed.error());
      }
    }
  }
  return {};
}

raft::Result<Datum> EdnParser::Read(int depth) {
  if (depth >= depth_max_) return Bad(TooDeepText(depth_max_));
  if (*at_ == '^' || *at_ == '#') {
    auto passed = PassOverMetadata(depth);
    if (!passed) return std::unexpected(passed.error());
  }
  switch (*at_) {
    case '"':
      return Text();
    case '\\':
      return Character();
    case '#':
      return Tagged(depth);
    case '[':
    case '(': {
      const char close = *at_++ == '[' ? ']' : ')';
      auto elements = Elements(close, depth);
      if (!elements) return std::unexpected(elements.error());
      return Datum::Of(ListOf(values_, *elements));
    }
    case '{': {
      ++at_;
      auto elements = Elements('}', depth);
      if (!elements) return std::unexpected(elements.error());
      if (elements->size() % 2 != 0) return Bad("a map key has no value");
      const auto map = MapOf(values_, *elements);
      if (!map) return Bad("duplicate key in a map");
      return Datum::Of(*map);
    }
    default:
      return Word();
  }
}

raft::Result<lin::Value> EdnParser::Element(int depth) {
  const auto datum = Read(depth);
  if (!datum) return std::unexpected(datum.error());
  return datum->In(values_);
}

raft::Result<std::vector<lin::Value>> EdnParser::Elements(char close,
                                                          int depth) {
  std::vector<lin::Value> elements;
  while (true) {
    const auto more = Blanks(depth + 1);
    if (!more) return std::unexpected(more.error());
    if (!*more)
      return Bad(fmt::format("unexpected end of input: missing '{}'", close));
    if (Take(close)) return elements;
    const auto element = Element(depth + 1);
    if (!element) return std::unexpected(element.error());
    elements.push_back(*element);
  }
}

raft::Result<void> EdnParser::Fields(std::vector<Field>& fields) {
  while (true) {
    auto more = Blanks();
    if (!more) return std::unexpected(more.error());
    if (*more && Take('}')) return {};
    Field field;
    if (*more) {
      const auto name = Read();
      if (!name) return std::unexpected(name.error());
      field.name = name->Word();
      // What is no word, or stands in `decoded_`, is kept by the table.
      if (name->kind != Datum::Kind::kWord) {
        const lin::Value value = name->In(values_);
        field.name =
            values_.IsText(value)
                ? values_.NameOf(value)
                : values_.NameOf(values_.Name(values_.Notation(value)));
      }
      more = Blanks();
      if (!more) return std::unexpected(more.error());
    }
    if (!*more) return Bad("unterminated map");
    if (*at_ == '}') return Bad(fmt::format(":{} has no value", field.name));
    const auto datum = Read();
    if (!datum) return std::unexpected(datum.error());
    field.datum = *datum;
    if (datum->kind == Datum::Kind::kText &&
        datum->text.data() == decoded_.data()) {
      field.datum.text = values_.NameOf(values_.Name(datum->text));
    }
    fields.push_back(field);
  }
}

raft::Result<Datum> EdnParser::Text() {
  const char* const begin = ++at_;
  while (at_ != end_ && *at_ != '"' && *at_ != '\\') ++at_;
  if (Take('"')) {
    return Datum{Datum::Kind::kText, lin::kNil, {begin, at_ - 1}};
  }
  decoded_.assign(begin, at_);
  while (at_ != end_ && *at_ != '"') {
    if (!Take('\\')) {
      decoded_ += *at_++;
    } else if (auto read = Escape(decoded_); !read) {
      return std::unexpected(read.error());
    }
  }
  if (!Take('"')) return Bad("unterminated string");
  return Datum{Datum::Kind::kText, lin::kNil, decoded_};
}

raft::Result<void> EdnParser::Escape(std::string& text) {
  constexpr std::string_view kNames = "tnrbf\\\"'";
  constexpr std::string_view kMeant = "\t\n\r\b\f\\\"'";
  if (at_ == end_) return Bad("unterminated string");
  const size_t place = kNames.find(*at_);
  if (place != std::string_view::npos) {
    text += kMeant[place];
    ++at_;
    return {};
  }
  if (*at_ == 'u') {
    ++at_;
    if (AppendEscaped(text, at_, end_)) return {};
    return Bad("'\\u' needs four hexadecimal digits");
  }
  return Bad(fmt::format("unknown escape sequence '\\{}'", *at_));
}

raft::Result<Datum> EdnParser::Character() {
  const char* const begin = at_++;
  if (at_ == end_) return Bad("expected a character after '\\'");
  ++at_;  // It may be a delimiter.
  while (at_ != end_ && !kEnds[static_cast<unsigned char>(*at_)]) ++at_;
  const char* digits = begin + 2;
  std::string character = "\\";
  if (at_ - begin == 6 && begin[1] == 'u' &&
      AppendEscaped(character, digits, at_)) {
    return Datum::Of(values_.Literal(character));
  }
  return Datum::Of(values_.Literal({begin, at_}));
}

std::string_view EdnParser::Token() {
  const char* const begin = at_;
  while (at_ != end_ && !kEnds[static_cast<unsigned char>(*at_)]) ++at_;
  return {begin, at_};
}

std::string_view EdnParser::Tag() {
  if (at_ == end_ || *at_ != '#' || at_ + 1 == end_ ||
      kEnds[static_cast<unsigned char>(at_[1])] || at_[1] == '#') {
    return {};
  }
  return Token();
}

raft::Result<Datum> EdnParser::Word() {
  const std::string_view word = Token();
  // A quote is a part of code, and what follows is no name of a field.
  if (word.empty() || word == "'" || word == "`" || word == "~" ||
      word == "@") {
    if (!word.empty()) --at_;
    return Bad(fmt::format("unexpected '{}'", *at_));
  }
  if (IsDigit(word[0]) ||
      (word.size() > 1 && (word[0] == '-' || word[0] == '+') &&
       IsDigit(word[1]))) {
    return Number(word);
  }
  if (word == "nil") return Datum{};
  if (word == "true" || word == "false") {
    return Datum::Of(values_.Literal(word));
  }
  return Datum{Datum::Kind::kWord, lin::kNil, word};
}

raft::Result<Datum> EdnParser::Number(std::string_view word) {
  constexpr size_t kSmall = 18;
  const size_t sign = word[0] == '-' || word[0] == '+' ? 1 : 0;
  std::string_view digits = word.substr(sign);
  const size_t end = digits.find_first_not_of("0123456789");
  if (end == std::string_view::npos && digits.size() <= kSmall &&
      (digits[0] != '0' || digits.size() == 1)) {
    lin::Value number = 0;
    for (const char digit : digits) number = 10 * number + (digit - '0');
    return Datum::Of(word[0] == '-' ? -number : number);
  }
  const auto bad = [&] {
    return Bad(fmt::format("invalid number '{}'", word));
  };
  if (digits.starts_with("0x") || digits.starts_with("0X")) {
    uint64_t number = 0;
    const char* const last = digits.data() + digits.size();
    const auto [after, error] =
        std::from_chars(digits.data() + 2, last, number, 16);
    if (error != std::errc{} || after != last) return bad();
    return Datum::Of(IntegerOf(
        values_, fmt::format("{}{}", word[0] == '-' ? "-" : "", number)));
  }
  const std::string_view rest =
      end == std::string_view::npos ? std::string_view() : digits.substr(end);
  if (rest.empty() || rest == "N") {
    if (digits[0] == '0' && end > 1 && digits.size() > 1 && rest != "N") {
      return bad();  // Octal for some, decimal for others.
    }
    return Datum::Of(
        IntegerOf(values_, word.substr(0, word.size() - rest.size())));
  }
  if (rest[0] == '/') {
    if (rest.size() == 1 ||
        rest.find_first_not_of("0123456789", 1) != std::string_view::npos) {
      return bad();
    }
    return Datum::Of(RatioOf(values_, word[0] == '+' ? digits : word));
  }
  const bool exact = rest.ends_with('M');
  const std::string_view plain =
      word.substr(word[0] == '+' ? 1 : 0,
                  word.size() - (word[0] == '+' ? 1 : 0) - (exact ? 1 : 0));
  double number = 0;
  const auto [after, error] =
      std::from_chars(plain.data(), plain.data() + plain.size(), number);
  if (after != plain.data() + plain.size() ||
      error == std::errc::invalid_argument) {
    return bad();
  }
  if (exact) return Datum::Of(values_.Literal(fmt::format("{}M", plain)));
  if (error != std::errc{}) return bad();
  return Datum::Of(FloatOf(values_, number));
}

raft::Result<Datum> EdnParser::Tagged(int depth) {
  const char* const begin = at_;
  if (at_ + 1 != end_ && at_[1] == '{') {
    at_ += 2;
    auto elements = Elements('}', depth);
    if (!elements) return std::unexpected(elements.error());
    const auto set = SetOf(values_, *std::move(elements));
    if (!set) return Bad("duplicate element in a set");
    return Datum::Of(*set);
  }
  if (at_ + 1 != end_ && (at_[1] == '#' || at_[1] == '\'')) {  // ##NaN, #'a/b
    return Datum::Of(values_.Literal(Token()));
  }
  if (at_ + 1 != end_ && at_[1] == '<') {  // What Clojure cannot write.
    while (at_ != end_ && *at_ != '>' && *at_ != '\n') ++at_;
    if (!Take('>')) return Bad("unterminated '#<'");
    return Datum::Of(values_.Literal({begin, at_}));
  }
  std::string_view tag = Tag();
  if (tag.empty() && at_ + 1 != end_ && at_[1] == '"') {  // A pattern.
    ++at_;
    const char* const pattern = at_++;
    while (at_ != end_ && *at_ != '"')
      at_ += *at_ == '\\' && at_ + 1 != end_ ? 2 : 1;
    if (!Take('"')) return Bad("unterminated regular expression");
    const lin::Value text = values_.Name({pattern, at_});
    return Datum::Of(values_.Collection("#pattern", {&text, 1}));
  }
  if (tag.empty()) return Bad("'#' needs a tag");
  const auto more = Blanks(depth + 1);
  if (!more) return std::unexpected(more.error());
  if (!*more) return Bad(fmt::format("expected a value after the tag {}", tag));
  const auto value = Element(depth + 1);
  if (!value) return std::unexpected(value.error());
  return Datum::Of(values_.Collection(tag, {&*value, 1}));
}

raft::Result<lin::Value> ParseEdn(std::string_view text, lin::Values& values) {
  EdnParser parser(text, values);
  const auto more = parser.Blanks();
  if (!more) return std::unexpected(more.error());
  if (!*more) return Bad("expected a value");
  const auto datum = parser.Read();
  if (!datum) return std::unexpected(datum.error());
  const lin::Value value = datum->In(values);
  const auto rest = parser.Blanks();
  if (!rest) return std::unexpected(rest.error());
  if (*rest) return Bad("unexpected characters after the value");
  return value;
}

}  // namespace harness
