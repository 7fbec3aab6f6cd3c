#include "harness/backends/subject/protocol/json_reader.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <iterator>
#include <memory>
#include <nlohmann/json.hpp>
#include <system_error>
#include <utility>

#include "harness/world/printable.h"

namespace harness::subject {
namespace {

// Feeds the library, and leaves in `*at` how far it has read. It hides what the
// library rejects but a `data` string may hold: invalid UTF-8, and the escape
// of half a surrogate pair. It also hides NUL, which would end the input.
struct InputIterator {
  using iterator_category = std::input_iterator_tag;
  using value_type = char;
  using difference_type = ptrdiff_t;
  using pointer = const char*;
  using reference = char;

  char operator*() const {
    const char c = text[*at];
    if (c == 0) return '\1';
    if ((c & 0x80) != 0) return '?';
    const bool is_d = c == 'd' || c == 'D';
    return is_d && text.substr(0, *at).ends_with("\\u") ? '0' : c;
  }
  InputIterator& operator++() { return ++*at, *this; }
  // The library compares an iterator only with the end.
  bool operator==(const InputIterator&) const { return *at == text.size(); }

  std::string_view text;
  size_t* at = nullptr;
};

}  // namespace

// Records where each value stands.
class JsonReader::Parser final : public nlohmann::json::json_sax_t {
 public:
  Parser(std::string_view text, JsonReader& out) : text_(text), out_(out) {}

  void Parse() {
    const InputIterator input = {text_, &read_};
    nlohmann::json::sax_parse(input, input, this);
  }

  bool null() override { return Add(read_); }
  bool boolean(bool) override { return Add(read_); }
  bool string(std::string&) override { return Add(read_); }
  bool binary(binary_t&) override { return false; }
  // A number ends before the last character that was read.
  bool number_integer(int64_t) override { return Add(read_ - 1); }
  bool number_unsigned(uint64_t) override { return Add(read_ - 1); }
  bool number_float(double, const std::string&) override {
    return Add(read_ - 1);
  }
  bool key(std::string&) override {
    Add(read_);
    const std::string_view name = out_.values_.back().text;
    out_.field_ = name.substr(1, name.size() - 2);
    return true;
  }
  bool start_object(size_t) override { return Open(); }
  bool start_array(size_t) override { return Open(); }
  bool end_object() override { return Close(); }
  bool end_array() override { return Close(); }
  bool parse_error(size_t column, const std::string&,
                   const nlohmann::json::exception&) override {
    if (out_.values_.empty()) out_.Reject("an object");
    out_.Fail(column > text_.size()
                  ? "the line ends inside the JSON"
                  : fmt::format("invalid JSON at column {}", column));
    return false;
  }

 private:
  bool Add(size_t end) {
    while (text_[done_] <= ' ' || text_[done_] == ',' || text_[done_] == ':') {
      ++done_;
    }
    end = std::max(end, done_ + 1);  // A number may end the text.
    out_.values_.push_back(
        {text_.substr(done_, end - done_), out_.values_.size() + 1});
    done_ = end;
    return true;
  }
  bool Open() {
    open_.push_back(out_.values_.size());
    Add(read_);
    if (open_.size() > 64) out_.Reject("nested at most 64 levels deep");
    return out_.ok();
  }
  bool Close() {
    Value& value = out_.values_[open_.back()];
    value = {{value.text.begin(), text_.begin() + read_}, out_.values_.size()};
    open_.pop_back();
    done_ = read_;
    return true;
  }

  const std::string_view text_;
  JsonReader& out_;
  size_t read_ = 0;           // Characters that the library has taken.
  size_t done_ = 0;           // The end of the last token that was recorded.
  std::vector<size_t> open_;  // The unfinished objects and lists.
};

JsonReader::JsonReader(std::string_view text) {
  values_.reserve(40);  // Enough for most replies.
  Parser(text, *this).Parse();
  field_ = {};
}

void JsonReader::Fail(std::string why) {
  if (!ok()) return;
  error_ = std::move(why);
  at_ = values_.size();
}

void JsonReader::Reject(std::string_view expected) {
  Fail(field_.empty()
           ? fmt::format("the line must be {} in JSON", expected)
           : fmt::format("`{}` must be {}", Printable(field_, 40), expected));
}

std::string_view JsonReader::Skip() {
  if (Peek() == 0) return {};
  return values_[std::exchange(at_, values_[at_].end)].text;
}

bool JsonReader::Null() { return Peek() == 'n' && !Skip().empty(); }

size_t JsonReader::Open(char bracket, std::string_view expected) {
  if (Peek() == bracket) return values_[at_++].end;
  if (!Null()) Reject(expected);
  return 0;
}

void JsonReader::Tuple(size_t count, std::string_view shape) {
  const size_t end = Open('[', shape);
  if (end != at_ + count) Reject(shape);
}

int64_t JsonReader::Integer(int64_t least) {
  if (Null()) return 0;
  const std::string_view text = Skip();
  const char* const begin = std::to_address(text.begin());
  const char* const end = begin + text.size();
  int64_t value = 0;
  const auto parsed = std::from_chars(begin, end, value);
  if (parsed.ec == std::errc() && parsed.ptr == end && value >= least &&
      value < int64_t{1} << 53) {
    return value;
  }
  Reject(fmt::format("an integer of at least {} and below 2^53", least));
  return 0;
}

bool JsonReader::Boolean() {
  const std::string_view text = Skip();
  if (text == "true" || text == "1") return true;
  if (text != "false" && text != "0" && text != "null") Reject("true or false");
  return false;
}

std::string_view JsonReader::RawString() {
  const std::string_view text = Skip();
  if (text.starts_with('"')) return text.substr(1, text.size() - 2);
  if (text != "null") Reject("a string");
  return {};
}

// A string that is not Unicode stays as it is written.
std::string_view JsonReader::Decoded(std::string_view raw) {
  if (!raw.contains('\\')) return raw;
  const auto string = nlohmann::json::parse(fmt::format("\"{}\"", raw), nullptr,
                                            /*allow_exceptions=*/false);
  if (string.is_discarded()) return raw;
  return decoded_ = string.get<std::string>();
}

}  // namespace harness::subject
