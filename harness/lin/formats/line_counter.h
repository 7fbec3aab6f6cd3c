// LineCounter: the number of the line at which a reader is.
#pragma once

#include <algorithm>
#include <cstddef>
#include <string_view>

namespace harness {

class LineCounter {
 public:
  LineCounter(const char* begin, size_t line)
      : begin_(begin), counted_(begin), line_(line) {}

  // REQUIRES: `place` is not before the one asked for last.
  size_t At(const char* place) {
    const std::string_view text(counted_, place);
    for (size_t at = 0; (at = text.find('\n', at)) != text.npos; ++at) ++line_;
    counted_ = place;
    return line_;
  }
  size_t line() const { return line_; }

  // The line in which the record ends that begins at the place asked for last,
  // if something about it is wrong before `place`: one that was cut off ends
  // before the next line that begins as it does, however far a reader came.
  size_t AtWrong(const char* place) {
    const char* const record = counted_;
    const ptrdiff_t column = ColumnOf(record);
    for (const char* end = record; end != place; ++end) {
      if (*end == '\n' && place - end > column + 1 &&
          end[column + 1] == *record &&
          std::all_of(end + 1, end + 1 + column, IsBlank)) {
        place = end;
        break;
      }
    }
    while (place != record && IsBlank(place[-1])) --place;
    return At(place);
  }

 private:
  static bool IsBlank(char c) {
    return c == ' ' || c == '\t' || c == '\n' || c == '\r';
  }
  ptrdiff_t ColumnOf(const char* place) const {
    const char* line = place;
    while (line != begin_ && line[-1] != '\n') --line;
    return place - line;
  }

  const char* begin_;
  const char* counted_;
  size_t line_;
};

}  // namespace harness
