// Lines: a text, line by line.
#pragma once

#include <cstddef>
#include <string_view>

namespace harness {

// Lines without their ends (also `\r\n`); empty ones are passed over. The text
// must outlive it.
class Lines {
 public:
  explicit Lines(std::string_view text, size_t first_line = 1)
      : rest_(text), number_(first_line - 1) {}

  // False at the end.
  bool Next() {
    while (!rest_.empty()) {
      const size_t end = rest_.find('\n');
      line_ = rest_.substr(0, end);
      rest_.remove_prefix(end == std::string_view::npos ? rest_.size()
                                                        : end + 1);
      ++number_;
      if (!line_.empty() && line_.back() == '\r') line_.remove_suffix(1);
      if (line_.find_first_not_of(" \t") != std::string_view::npos) return true;
    }
    return false;
  }
  std::string_view line() const { return line_; }
  const char* place() const { return rest_.data(); }  // Behind the line.
  size_t number() const { return number_; }  // Of the line, from 1 on.

 private:
  std::string_view rest_;
  std::string_view line_;
  size_t number_ = 0;
};

}  // namespace harness
