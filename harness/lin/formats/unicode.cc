#include "harness/lin/formats/unicode.h"

#include <rapidjson/encodings.h>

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
  struct Output {
    std::string& text;
    void Put(char byte) { text += byte; }
  } output{text};
  rapidjson::UTF8<>::Encode(output, character);
}

}  // namespace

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

std::string PrintableLines(std::string_view text) {
  std::string lines;
  while (true) {
    const size_t end = text.find('\n');
    lines += Printable(text.substr(0, end), kWholeText);
    if (end == std::string_view::npos) return lines;
    lines += '\n';
    text.remove_prefix(end + 1);
  }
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
