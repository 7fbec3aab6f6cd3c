// JsonScanner: reads the JSON that is common, fast.
#pragma once

#include <string_view>
#include <vector>

#include "harness/lin/formats/record.h"

namespace harness {

// Knows small integers, plain ASCII texts, words, and arrays and objects of
// these. Anything else is for the library.
class JsonScanner {
 public:
  JsonScanner(const char* begin, const char* end, lin::Values& values,
              int depth_max)
      : at_(begin), end_(end), values_(values), depth_max_(depth_max) {}

  // False, having read something, if it is not common.
  bool Object(std::vector<Field>& fields);
  const char* place() const { return at_; }

 private:
  void Blanks() {
    while (at_ != end_ &&
           (*at_ == ' ' || *at_ == '\t' || *at_ == '\n' || *at_ == '\r')) {
      ++at_;
    }
  }
  bool Take(char wanted) {
    if (at_ != end_ && *at_ == wanted) {
      ++at_;
      return true;
    }
    Blanks();
    if (at_ == end_ || *at_ != wanted) return false;
    ++at_;
    return true;
  }
  bool Word(std::string_view word);
  bool Text(std::string_view& text);
  bool Read(Datum& datum, int depth);
  bool Integer(lin::Value& integer);
  bool List(lin::Value& value, int depth);
  bool Map(lin::Value& value, int depth);

  const char* at_;
  const char* const end_;
  lin::Values& values_;
  const int depth_max_;
};

}  // namespace harness
