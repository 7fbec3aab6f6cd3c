#include "harness/lin/formats/json_records.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>
#include <vector>

#include "harness/lin/formats/collections.h"
#include "harness/lin/formats/json_scanner.h"

namespace harness {
namespace {

using Json = nlohmann::json;

// Makes values of what the library finds, which does not recurse.
class Builder : public nlohmann::json_sax<Json> {
 public:
  // With `fields`, the outermost object becomes them.
  Builder(lin::Values& values, std::vector<Field>* fields,
          int depth_max = kDepthMax)
      : values_(values), fields_(fields), depth_max_(depth_max) {}

  lin::Value value() const { return value_; }
  const std::string& wrong() const { return wrong_; }
  size_t place() const { return place_; }  // Of what is wrong.

  bool null() override { return Add(lin::kNil); }
  bool boolean(bool is) override {
    return Add(values_.Literal(is ? "true" : "false"));
  }
  bool number_integer(number_integer_t number) override {
    return Add(IntegerOf(values_, fmt::to_string(number)));
  }
  bool number_unsigned(number_unsigned_t number) override {
    return Add(IntegerOf(values_, fmt::to_string(number)));
  }
  bool number_float(number_float_t number, const string_t& text) override {
    // Also integers that are too long for the library.
    return Add(text.find_first_of(".eE") == std::string::npos
                   ? IntegerOf(values_, text)
                   : FloatOf(values_, number));
  }
  bool string(string_t& text) override { return Add(values_.Name(text)); }
  bool binary(binary_t&) override {
    return Stop("binary values are not supported");
  }
  bool start_object(std::size_t) override { return Open(true); }
  bool key(string_t& name) override { return Push(values_.Name(name)); }
  bool end_object() override {
    const std::vector<lin::Value> elements = Close();
    if (open_.empty() && fields_ != nullptr) return PutFields(elements);
    const auto map = MapOf(values_, elements);
    return map ? Add(*map) : Stop("duplicate key in an object");
  }
  bool start_array(std::size_t) override { return Open(false); }
  bool end_array() override { return Add(ListOf(values_, Close())); }
  bool parse_error(std::size_t place, const std::string&,
                   const nlohmann::detail::exception& error) override {
    std::string_view what = error.what();
    const size_t colon = what.find(": ");
    if (colon != std::string_view::npos) what.remove_prefix(colon + 2);
    place_ = place;
    return Stop(std::string(what));
  }

 private:
  bool Stop(std::string why) {
    if (wrong_.empty()) wrong_ = std::move(why);
    return false;
  }
  bool Open(bool) {
    if (std::ssize(open_) == depth_max_) return Stop(TooDeepText(depth_max_));
    open_.emplace_back();
    return true;
  }
  std::vector<lin::Value> Close() {
    std::vector<lin::Value> elements = std::move(open_.back());
    open_.pop_back();
    return elements;
  }
  bool Push(lin::Value value) {
    open_.back().push_back(value);
    return true;
  }
  bool Add(lin::Value value) {
    if (!open_.empty()) return Push(value);
    value_ = value;
    return true;
  }
  bool PutFields(const std::vector<lin::Value>& elements) {
    for (size_t i = 0; i + 1 < elements.size(); i += 2) {
      fields_->push_back(
          {values_.NameOf(elements[i]), Datum::From(values_, elements[i + 1])});
    }
    return true;
  }

  lin::Values& values_;
  std::vector<Field>* const fields_;
  const int depth_max_;
  std::vector<std::vector<lin::Value>> open_;
  lin::Value value_ = lin::kNil;
  std::string wrong_;
  size_t place_ = 0;
};

// Where the object that begins at `at` ends; null if it does not.
const char* EndOfObject(const char* at, const char* end) {
  size_t depth = 0;
  bool in_text = false;
  for (; at != end; ++at) {
    if (in_text) {
      if (*at == '\\' && at + 1 != end) {
        ++at;
      } else if (*at == '"') {
        in_text = false;
      }
    } else if (*at == '"') {
      in_text = true;
    } else if (*at == '{' || *at == '[') {
      ++depth;
    } else if ((*at == '}' || *at == ']') && --depth == 0) {
      return at + 1;
    }
  }
  return nullptr;
}

}  // namespace

JsonRecords::JsonRecords(std::string_view text, lin::Values& values,
                         const RecordOptions& options)
    : at_(text.data()),
      end_(text.data() + text.size()),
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
  JsonScanner scanner(at_, end_, values_, options_.depth_max);
  if (scanner.Object(record.fields)) {
    at_ = scanner.place();
  } else if (auto read = ReadByLibrary(record); !read) {
    return std::unexpected(read.error());
  }
  const std::string_view twice = NameThatComesTwice(record.fields);
  if (twice.empty()) return true;
  return Bad(fmt::format("duplicate field '{}'", twice));
}

raft::Result<void> JsonRecords::ReadByLibrary(Record& record) {
  record.fields.clear();
  const char* const found = EndOfObject(at_, end_);
  const char* const end = found != nullptr ? found : end_;
  const bool is_vector = *at_ == '[';
  Builder builder(values_, &record.fields, options_.depth_max);
  // The library is slow, so of a record without an end it gets only the start.
  constexpr ptrdiff_t kUnterminatedBytesMax = 1 << 16;
  const bool is_cut = found == nullptr && end - at_ > kUnterminatedBytesMax;
  const bool read = Json::sax_parse(
      at_, is_cut ? at_ + kUnterminatedBytesMax : end, &builder);
  if (is_cut && builder.place() >= kUnterminatedBytesMax) {
    at_ = end;
    return Bad("unterminated object");
  }
  if (!read) {
    at_ += std::min(builder.place(), static_cast<size_t>(end - at_));
    lines_.AtWrong(at_);
    return Bad(builder.wrong());
  }
  at_ = end;
  if (!is_vector) return {};
  return NameVectorFields(values_, builder.value(), record.fields);
}

raft::Result<lin::Value> ParseJson(std::string_view text, lin::Values& values) {
  Builder builder(values, nullptr);
  if (!Json::sax_parse(text.begin(), text.end(), &builder)) {
    return Bad(builder.wrong());
  }
  return builder.value();
}

}  // namespace harness
