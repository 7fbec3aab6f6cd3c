// Words for a command line that a shell will read.
#pragma once

#include <string>
#include <string_view>

namespace harness {

// `text` as one word, in quotes if it needs them. REQUIRES: it is not empty.
inline std::string ShellWord(std::string_view text) {
  const bool plain = text.find_first_not_of(
                         "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
                         "0123456789_-+=:,./@%") == std::string_view::npos;
  if (plain) return std::string(text);
  std::string quoted = "'";
  for (const char c : text) {
    if (c == '\'') {
      quoted += "'\\''";
    } else {
      quoted += c;
    }
  }
  return quoted + "'";
}

}  // namespace harness
