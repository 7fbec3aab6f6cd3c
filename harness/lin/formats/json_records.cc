#include "harness/lin/formats/json_records.h"

#include <fmt/format.h>
#include <rapidjson/error/en.h>
#include <rapidjson/reader.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdlib>
#include <span>
#include <utility>

#include "harness/lin/formats/collections.h"

namespace harness {
namespace {

// Strings are not checked for UTF-8, because a value may be any bytes. Numbers
// arrive as they are written, because integers may have more than 64 bits.
constexpr unsigned kJsonFlags =
    rapidjson::kParseInsituFlag | rapidjson::kParseNumbersAsStringsFlag;

// RapidJSON copies its own stream type for each token, which makes the parsing
// of short tokens take half as long again. It does not copy a derived type.
struct JsonInput : rapidjson::InsituStringStream {
  using GenericInsituStringStream::GenericInsituStringStream;
};

// Turns RapidJSON's events into values. The outermost value ends up as the only
// one in `elements`.
class Builder
    : public rapidjson::BaseReaderHandler<rapidjson::UTF8<>, Builder> {
 public:
  // With `fields`, the members of the outermost object go there instead.
  Builder(const JsonInput& input, lin::Values& values,
          std::vector<lin::Value>& elements, std::vector<Field>* fields,
          int depth_max)
      : input_(input),
        values_(values),
        elements_(elements),
        fields_(fields),
        depth_max_(depth_max) {
    elements_.clear();
  }

  // Empty unless the builder has stopped the parser.
  const std::string& error() const { return error_; }

  bool Null() { return Add(lin::kNil); }
  bool Bool(bool is) { return Add(values_.Literal(is ? "true" : "false")); }
  bool RawNumber(const char*, size_t size, bool) {
    // The first argument is right only for a stream that RapidJSON copies.
    const char* const begin = input_.src_ - size;
    lin::Value integer = 0;
    const auto [end, error] = std::from_chars(begin, begin + size, integer);
    if (end != begin + size) {
      const double number = std::strtod(begin, nullptr);
      if (std::isinf(number)) return Stop("a number is too large");
      return Add(FloatOf(values_, number));
    }
    const bool fits = error == std::errc() && lin::Values::IsInteger(integer);
    return Add(fits ? integer : IntegerOf(values_, {begin, size}));
  }
  bool String(const char* begin, size_t size, bool) {
    if (!InRecord()) return Add(values_.Name({begin, size}));
    fields_->back().datum = {Datum::Kind::kText, lin::kNil, {begin, size}};
    return true;
  }
  bool Key(const char* begin, size_t size, bool) {
    if (!InRecord()) return Add(values_.Name({begin, size}));
    fields_->emplace_back().name = {begin, size};
    return true;
  }
  bool StartObject() { return Open(); }
  bool EndObject(size_t members) {
    if (InRecord()) return true;
    const auto map = MapOf(values_, std::span(elements_).last(2 * members));
    return map ? Close(2 * members, *map) : Stop("duplicate key in an object");
  }
  bool StartArray() { return Open(); }
  bool EndArray(size_t count) {
    return Close(count, ListOf(values_, std::span(elements_).last(count)));
  }

 private:
  bool InRecord() const { return depth_ == 1 && fields_ != nullptr; }
  bool Stop(std::string why) {
    error_ = std::move(why);
    return false;
  }
  bool Open() {
    return ++depth_ <= depth_max_ || Stop(TooDeepText(depth_max_));
  }
  // Replaces the last `count` elements by their collection.
  bool Close(size_t count, lin::Value collection) {
    --depth_;
    elements_.resize(elements_.size() - count);
    return Add(collection);
  }
  bool Add(lin::Value value) {
    if (InRecord()) {
      fields_->back().datum.value = value;
    } else {
      elements_.push_back(value);
    }
    return true;
  }

  const JsonInput& input_;
  lin::Values& values_;
  std::vector<lin::Value>& elements_;  // Of all open collections.
  std::vector<Field>* const fields_;
  const int depth_max_;
  int depth_ = 0;
  std::string error_;
};

// `rest` is the text from the error on.
std::string JsonErrorText(rapidjson::ParseErrorCode code,
                          std::string_view rest) {
  if (rest.empty()) return "unexpected end of input inside a JSON value";
  // RapidJSON reports these as a wrong escape or encoding.
  if (static_cast<unsigned char>(rest[0]) < ' ') {
    return "invalid JSON: a newline or control character inside a value";
  }
  constexpr size_t kShownBytes = 20;
  rest = rest.substr(0, kShownBytes);
  return fmt::format("invalid JSON at '{}': {}",
                     rest.substr(0, rest.find_first_of("\r\n")),
                     rapidjson::GetParseError_En(code));
}

}  // namespace

JsonRecords::JsonRecords(std::string_view text, lin::Values& values,
                         const RecordOptions& options)
    : at_(text.data()),
      end_(text.data() + text.size()),
      copy_(text),
      values_(values),
      lines_(text.data(), options.first_line),
      options_(options) {}

raft::Result<bool> JsonRecords::Next(Record& record) {
  record.fields.clear();
  SetRestart(at_, lines_.At(at_));
  before_ = {in_array_, after_array_, first_};
  return Find(record);
}

void JsonRecords::Resume(std::string_view text) {
  at_ = text.data();
  end_ = text.data() + text.size();
  copy_ = text;
  lines_ = LineCounter(at_, restart_line());
  std::tie(in_array_, after_array_, first_) = before_;
}

bool JsonRecords::SkipBlanks() {
  while (at_ != end_) {
    if (*at_ == '#' || std::string_view(at_, end_).starts_with("//")) {
      at_ = std::find(at_, end_, '\n');
    } else if (*at_ == ' ' || *at_ == '\t' || *at_ == '\n' || *at_ == '\r') {
      ++at_;
    } else {
      return true;
    }
  }
  return false;
}

bool JsonRecords::AtEventVector() const {
  if (*at_ != '[') return false;
  const std::string_view rest(at_ + 1, end_);
  const size_t first = rest.find_first_not_of(" \t\r\n");
  return first != std::string_view::npos &&
         std::string_view("\"-0123456789").contains(rest[first]);
}

raft::Result<bool> JsonRecords::Find(Record& record) {
  if (!SkipBlanks()) {
    if (!in_array_) return false;
    lines_.AtWrong(at_);
    return Bad("unterminated array");
  }
  record.line = lines_.At(at_);
  if (*at_ == '[' && !in_array_ && !after_array_ && first_ &&
      !AtEventVector()) {
    in_array_ = true;
    ++at_;
    return Find(record);
  }
  if (in_array_ && *at_ == ']') {
    in_array_ = false;
    after_array_ = true;
    ++at_;
    return options_.one_list ? false : Find(record);
  }
  if (after_array_) return Bad("unexpected characters after the array");
  if (in_array_ && !first_) {
    if (*at_ != ',') return Bad("expected ',' or ']'");
    ++at_;
    if (!SkipBlanks()) {
      lines_.AtWrong(at_);
      return Bad("unterminated array");
    }
    record.line = lines_.At(at_);
  }
  first_ = false;
  if (*at_ != '{' && !AtEventVector()) return Bad("expected a JSON object");
  if (auto read = Parse(record); !read) return std::unexpected(read.error());
  const std::string_view twice = NameThatComesTwice(record.fields);
  if (twice.empty()) return true;
  return Bad(fmt::format("duplicate field '{}'", twice));
}

raft::Result<void> JsonRecords::Parse(Record& record) {
  const bool is_vector = *at_ == '[';
  JsonInput input(copy_.data() + copy_.size() - (end_ - at_));
  Builder builder(input, values_, elements_,
                  is_vector ? nullptr : &record.fields, options_.depth_max);
  const rapidjson::ParseResult parsed =
      rapidjson::Reader().Parse < kJsonFlags |
      rapidjson::kParseStopWhenDoneFlag > (input, builder);
  if (!parsed.IsError()) {
    at_ += input.Tell();
    if (!is_vector) return {};
    return NameVectorFields(values_, elements_[0], record.fields);
  }
  const std::string_view rest(at_ + parsed.Offset(), end_);
  at_ = rest.empty() ? end_ : rest.data() + 1;
  lines_.AtWrong(at_);
  return Bad(builder.error().empty() ? JsonErrorText(parsed.Code(), rest)
                                     : builder.error());
}

raft::Result<lin::Value> ParseJson(std::string_view text, lin::Values& values) {
  std::string copy(text);
  std::vector<lin::Value> elements;
  JsonInput input(copy.data());
  Builder builder(input, values, elements, nullptr, kDepthMax);
  if (rapidjson::Reader().Parse<kJsonFlags>(input, builder).IsError()) {
    return Bad("expected one JSON value");
  }
  return elements[0];
}

}  // namespace harness
