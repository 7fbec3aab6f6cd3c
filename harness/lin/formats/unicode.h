// Characters that stand as `\u00e9` in a text.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace harness {

// Appends in UTF-8 what four hexadecimal digits at `at` mean, or two groups of
// them with `\u` between if they are two halves of one character; `at` is then
// behind them. A half alone becomes U+FFFD. False if the digits are not there.
bool AppendEscaped(std::string& text, const char*& at, const char* end);

// Appends the complete characters of `bytes` in UTF-8, and returns how many
// bytes they took.
size_t AppendUtf16(std::string& text, std::string_view bytes, bool big_endian);

// Escapes control characters, bidirectional overrides and invalid UTF-8, so
// that a terminal shows the text as it is. Keeps newlines if `keep_lines`.
std::string Printable(std::string_view text, bool keep_lines = false);

// Printable, and cut to about `bytes_max`.
std::string Excerpt(std::string_view text, size_t bytes_max = 80);

// How many bytes the character takes with which the text begins; 0 if that is
// none of UTF-8, or one that XML cannot have. REQUIRES: there is a text.
size_t LengthInXml(std::string_view text);

}  // namespace harness
