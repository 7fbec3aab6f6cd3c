#include "harness/lin/formats/unicode.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cstdint>

namespace harness {
namespace {

bool FourDigits(const char* at, const char* end, uint32_t& number) {
  if (end - at < 4) return false;
  const auto [after, error] = std::from_chars(at, at + 4, number, 16);
  return error == std::errc{} && after == at + 4;
}

void AppendUtf8(std::string& text, uint32_t character) {
  const auto rest = [&](int shift) {
    text += static_cast<char>(0x80 | (character >> shift & 0x3f));
  };
  if (character < 0x80) {
    text += static_cast<char>(character);
  } else if (character < 0x800) {
    text += static_cast<char>(0xc0 | character >> 6);
    rest(0);
  } else if (character < 0x10000) {
    text += static_cast<char>(0xe0 | character >> 12);
    rest(6);
    rest(0);
  } else {
    text += static_cast<char>(0xf0 | character >> 18);
    rest(12);
    rest(6);
    rest(0);
  }
}

// How many bytes a character takes that begins so; 0 if none does.
size_t LengthBy(unsigned char first) {
  if (first < 0x80) return 1;
  if (first < 0xc2) return 0;
  if (first < 0xe0) return 2;
  if (first < 0xf0) return 3;
  return first < 0xf5 ? 4 : 0;
}

}  // namespace

size_t LengthInXml(std::string_view text) {
  const auto byte = [&](size_t i) {
    return static_cast<unsigned char>(text[i]);
  };
  const size_t length = LengthBy(byte(0));
  if (length == 0 || length > text.size()) return 0;
  uint32_t character = length == 1 ? byte(0) : byte(0) & 0x7fu >> length;
  for (size_t i = 1; i < length; ++i) {
    if ((byte(i) & 0xc0) != 0x80) return 0;
    character = character << 6 | (byte(i) & 0x3fu);
  }
  const bool is_control = character < ' ' && character != '\t' &&
                          character != '\n' && character != '\r';
  const bool is_half = character >= 0xd800 && character < 0xe000;
  const bool is_none = character == 0xfffe || character == 0xffff;
  // Written with more bytes than it needs, or beyond all that there are.
  const bool is_odd = (length == 3 && character < 0x800) ||
                      (length == 4 && character < 0x10000) ||
                      character > 0x10ffff;
  return is_control || is_half || is_none || is_odd ? 0 : length;
}

size_t AppendUtf16(std::string& text, std::string_view bytes, bool big_endian) {
  const auto unit = [&](size_t at) -> uint32_t {
    return static_cast<unsigned char>(bytes[at + (big_endian ? 0 : 1)]) << 8 |
           static_cast<unsigned char>(bytes[at + (big_endian ? 1 : 0)]);
  };
  size_t at = 0;
  for (; at + 2 <= bytes.size(); at += 2) {
    uint32_t character = unit(at);
    if ((character & 0xfc00) == 0xd800) {
      if (at + 4 > bytes.size()) break;
      if ((unit(at + 2) & 0xfc00) == 0xdc00) {
        at += 2;
        character = 0x10000 + ((character & 0x3ff) << 10) + (unit(at) & 0x3ff);
      }
    }
    AppendUtf8(text, character);
  }
  return at;
}

std::string Printable(std::string_view text, bool keep_lines) {
  std::string printable;
  while (!text.empty()) {
    const size_t length = LengthInXml(text);
    const std::string_view character =
        text.substr(0, std::max<size_t>(length, 1));
    text.remove_prefix(character.size());
    const bool is_control =
        length == 0 || character < " " ||
        (character >= "\x7f" && character < "\xc2\xa0") ||
        (character >= "\xe2\x80\xa8" && character < "\xe2\x80\xaf") ||
        (character > "\xe2\x81\xa5" && character < "\xe2\x81\xaa");
    if (!is_control || (keep_lines && character == "\n")) {
      printable += character;
      continue;
    }
    for (const unsigned char byte : character) {
      printable += fmt::format("\\x{:02x}", byte);
    }
  }
  return printable;
}

std::string Excerpt(std::string_view text, size_t bytes_max) {
  if (text.size() <= bytes_max) return Printable(text);
  while (bytes_max > 0 && (text[bytes_max] & 0xc0) == 0x80) --bytes_max;
  return Printable(text.substr(0, bytes_max)) + "...";
}

bool AppendEscaped(std::string& text, const char*& at, const char* end) {
  constexpr uint32_t kUnknown = 0xfffd;
  uint32_t character = 0;
  if (!FourDigits(at, end, character)) return false;
  at += 4;
  const bool first_half = character >= 0xd800 && character < 0xdc00;
  uint32_t second = 0;
  if (first_half && end - at >= 6 && at[0] == '\\' && at[1] == 'u' &&
      FourDigits(at + 2, end, second) && second >= 0xdc00 && second < 0xe000) {
    at += 6;
    character = 0x10000 + ((character - 0xd800) << 10) + (second - 0xdc00);
  } else if (character >= 0xd800 && character < 0xe000) {
    character = kUnknown;
  }
  AppendUtf8(text, character);
  return true;
}

}  // namespace harness
