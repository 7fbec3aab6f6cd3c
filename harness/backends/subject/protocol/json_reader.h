// JsonReader: the values of one line of JSON, as they are written.
//
// A `data` string must return to the adapter unchanged, and fingerprints hash
// its bytes, so a tree of decoded values does not do. The parser is nlohmann's
// because the installed libraries include this file, and need that one already.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace harness::subject {

// The caller reads each value with the function for the type that it expects.
// All of them take `null` as the type's empty value. After the first error they
// return empty values and read nothing.
class JsonReader {
 public:
  // `text` must outlive the reader.
  explicit JsonReader(std::string_view text);

  bool ok() const { return error_.empty(); }
  const std::string& error() const { return error_; }
  // Records an error. Reject words it as: the current field must be `expected`.
  void Fail(std::string why);
  void Reject(std::string_view expected);

  // Calls `each(name)` for every field. It must read or skip the value.
  template <typename Each>
  void Object(const Each& each) {
    for (const size_t end = Open('{', "an object"); at_ < end;) {
      field_ = RawString();
      each(Decoded(field_));
    }
  }
  // Calls `each()` for every element. It must read or skip the value.
  template <typename Each>
  void Array(const Each& each) {
    for (const size_t end = Open('[', "a list"); at_ < end;) each();
  }
  // Enters a list of `count` numbers, which the caller then reads. `shape`
  // describes the list in errors.
  void Tuple(size_t count, std::string_view shape);

  // In [least, 2^53).
  int64_t Integer(int64_t least);
  uint64_t Unsigned() { return static_cast<uint64_t>(Integer(0)); }
  // Also accepts 0 and 1.
  bool Boolean();
  // The string as written, without its quotes.
  std::string_view RawString();
  // The string with escapes resolved. Valid until the next one is read.
  std::string_view String() { return Decoded(RawString()); }
  // Consumes a `null`, if one follows.
  bool Null();
  // Skips any value, and returns it as written.
  std::string_view Skip();

 private:
  class Parser;

  struct Value {
    std::string_view text;
    size_t end = 0;  // The index that follows the value and its members.
  };

  // The first character of the next value; 0 after an error.
  char Peek() const { return at_ < values_.size() ? values_[at_].text[0] : 0; }
  // Enters an object or a list, and returns its end.
  size_t Open(char bracket, std::string_view expected);
  std::string_view Decoded(std::string_view raw);

  std::vector<Value> values_;  // With the names of fields, in the text's order.
  size_t at_ = 0;
  std::string_view field_;  // The last name that was read, as written.
  std::string decoded_;
  std::string error_;
};

}  // namespace harness::subject
