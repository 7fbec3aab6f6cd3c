// Characters that stand as `\u00e9` in a text.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "harness/world/printable.h"

namespace harness {

// Appends in UTF-8 what four hexadecimal digits at `at` mean, or two groups of
// them with `\u` between if they are two halves of one character; `at` is then
// behind them. A half alone becomes U+FFFD. False if the digits are not there.
bool AppendEscaped(std::string& text, const char*& at, const char* end);

// Appends the complete characters of `bytes` in UTF-8, and returns how many
// bytes they took.
size_t AppendUtf16(std::string& text, std::string_view bytes, bool big_endian);

// Printable for a text of several lines. It keeps the newlines.
std::string PrintableLines(std::string_view text);

// Printable, for a name or a value in a message.
inline std::string Excerpt(std::string_view text) {
  return Printable(text, 80);
}

}  // namespace harness
