// Whether a command is short enough to print.
#pragma once

#include <algorithm>
#include <cstddef>
#include <string_view>

namespace harness {

// True up to 200 characters, not counting paths. Print the name of a trace in
// place of a longer one. harness/campaign/failure.py has the same rule.
inline bool IsShortCommand(std::string_view command) {
  constexpr size_t kCharactersMax = 200;
  size_t characters = command.size();
  while (!command.empty()) {
    const std::string_view word = command.substr(0, command.find(' '));
    if (word.contains('/')) characters -= word.size();
    command.remove_prefix(std::min(word.size() + 1, command.size()));
  }
  return characters <= kCharactersMax;
}

}  // namespace harness
