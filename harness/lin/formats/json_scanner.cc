#include "harness/lin/formats/json_scanner.h"

#include <array>

#include "harness/lin/formats/collections.h"

namespace harness {
namespace {

// The bytes that stand for themselves in a string.
constexpr auto kIsPlain = [] {
  std::array<bool, 256> table = {};
  for (size_t c = ' '; c < table.size(); ++c) table[c] = c != '"' && c != '\\';
  table[0x7f] = false;
  return table;
}();

}  // namespace

bool JsonScanner::Object(std::vector<Field>& fields) {
  if (!Take('{')) return false;
  if (Take('}')) return true;
  do {
    Field& field = fields.emplace_back();
    if (!Text(field.name) || !Take(':') || !Read(field.datum, 0)) return false;
  } while (Take(','));
  return Take('}');
}

bool JsonScanner::Word(std::string_view word) {
  if (!std::string_view(at_, end_).starts_with(word)) return false;
  at_ += word.size();
  return true;
}

bool JsonScanner::Text(std::string_view& text) {
  if (!Take('"')) return false;
  const char* stop = at_;
  while (stop != end_ && kIsPlain[static_cast<unsigned char>(*stop)]) ++stop;
  if (stop == end_ || *stop != '"') return false;
  text = {at_, stop};
  at_ = stop + 1;
  return true;
}

bool JsonScanner::Read(Datum& datum, int depth) {
  Blanks();
  if (at_ == end_ || depth >= depth_max_ / 2) return false;
  datum.kind = Datum::Kind::kValue;
  switch (*at_) {
    case '"':
      datum.kind = Datum::Kind::kText;
      return Text(datum.text);
    case 'n':
      datum.value = lin::kNil;
      return Word("null");
    case 't':
      datum.value = values_.Literal("true");
      return Word("true");
    case 'f':
      datum.value = values_.Literal("false");
      return Word("false");
    case '[':
      return List(datum.value, depth);
    case '{':
      return Map(datum.value, depth);
    default:
      return Integer(datum.value);
  }
}

bool JsonScanner::Integer(lin::Value& integer) {
  constexpr int kDigitsMost = 18;  // Below 2^61.
  const bool negative = at_ != end_ && *at_ == '-';
  const char* digit = at_ + negative;
  const char* const begin = digit;
  lin::Value number = 0;
  while (digit != end_ && *digit >= '0' && *digit <= '9') {
    if (digit - begin == kDigitsMost) return false;
    number = 10 * number + (*digit++ - '0');
  }
  // A number that JSON would write otherwise is for the library, too.
  if (digit == begin || (*begin == '0' && digit != begin + 1)) return false;
  if (digit != end_ && (*digit == '.' || *digit == 'e' || *digit == 'E')) {
    return false;
  }
  at_ = digit;
  integer = negative ? -number : number;
  return true;
}

bool JsonScanner::List(lin::Value& value, int depth) {
  if (!Take('[')) return false;
  value = values_.EmptyList();
  if (Take(']')) return true;
  value = lin::kNil;
  do {
    Datum element;
    if (!Read(element, depth + 1)) return false;
    value = values_.Append(value, element.In(values_));
  } while (Take(','));
  return Take(']');
}

bool JsonScanner::Map(lin::Value& value, int depth) {
  if (!Take('{')) return false;
  std::vector<lin::Value> elements;
  if (!Take('}')) {
    do {
      std::string_view name;
      Datum element;
      if (!Text(name) || !Take(':') || !Read(element, depth + 1)) return false;
      elements.push_back(values_.Name(name));
      elements.push_back(element.In(values_));
    } while (Take(','));
    if (!Take('}')) return false;
  }
  const auto map = MapOf(values_, elements);
  if (!map) return false;  // The library says what comes twice.
  value = *map;
  return true;
}

}  // namespace harness
