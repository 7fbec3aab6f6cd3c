// JsonReader: reads one line of JSON in a single pass, without building a tree.
// A reply is parsed for every request, and a tree would cost more than the
// pipe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace harness::subject {

// The caller reads each value with the function for the type that it expects.
// All of them take `null` as the type's empty value. After the first error they
// return empty values and read nothing.
class JsonReader {
 public:
  // `text` must outlive the reader.
  explicit JsonReader(std::string_view text) : text_(text) {}

  bool ok() const { return error_.empty(); }
  const std::string& error() const { return error_; }
  // Records an error. Reject words it as: the current field must be `expected`.
  void Fail(std::string why);
  void Reject(std::string_view expected);

  // Calls `each(name)` for every field. It must read or skip the value.
  template <typename Each>
  void Object(const Each& each) {
    if (!Open('{', '}', "an object")) return;
    do {
      const std::string_view name = FieldName();
      if (ok()) each(name);
    } while (Continues('}'));
  }
  // Calls `each()` for every element. It must read or skip the value.
  template <typename Each>
  void Array(const Each& each) {
    if (!Open('[', ']', "a list")) return;
    do {
      each();
    } while (Continues(']'));
  }
  // Steps through a list of a fixed length: before the first element, between
  // two, and after the last. `shape` describes the list in errors.
  void Punctuation(char expected, std::string_view shape);

  // In [least, 2^53).
  int64_t Integer(int64_t least);
  uint64_t Unsigned() { return static_cast<uint64_t>(Integer(0)); }
  // Also accepts 0 and 1.
  bool Boolean();
  // The string as written, without its quotes.
  std::string_view RawString();
  // The string with escapes resolved. Valid until the next one is read.
  std::string_view String();
  // Consumes a `null`, if one follows.
  bool Null();
  // Skips any value, and returns it as written.
  std::string_view Skip();
  // Requires that only white space is left.
  void End();

 private:
  char Peek();  // Skips white space. Returns 0 at the end and after an error.
  bool Take(char c);
  bool Take(std::string_view word);
  bool Open(char open, char close, std::string_view expected);
  bool Continues(char close);
  std::string_view FieldName();
  bool SkipDigits();
  void SkipNumber();
  void SkipValue(int depth);
  void Malformed();

  std::string_view text_;
  size_t at_ = 0;
  std::string_view field_;  // The last name that was read, as written.
  std::string unescaped_;
  std::string error_;
};

}  // namespace harness::subject
