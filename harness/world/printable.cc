#include "harness/world/printable.h"

#include <fmt/format.h>

#include <array>
#include <bit>
#include <cstdint>

namespace harness {
namespace {

bool IsHarmless(uint32_t code) {
  const auto in = [code](uint32_t low, uint32_t high) {
    return code >= low && code <= high;
  };
  // Controls, direction marks, line separators, overrides, and surrogates.
  return !in(0, 0x1f) && !in(0x7f, 0x9f) && !in(0x200e, 0x200f) &&
         !in(0x2028, 0x202e) && !in(0x2066, 0x2069) && !in(0xd800, 0xdfff) &&
         !in(0xfffe, 0xffff) && code <= 0x10ffff;
}

// The bytes of the first character, or 0 if it must be escaped.
size_t HarmlessLength(std::string_view text) {
  constexpr std::array<uint32_t, 5> kLeastCode = {0, 0, 0x80, 0x800, 0x10000};
  const auto lead = static_cast<uint8_t>(text[0]);
  const auto length = static_cast<size_t>(std::countl_one(lead));
  if (length == 0) return IsHarmless(lead) ? 1 : 0;
  if (length == 1 || length > 4 || length > text.size()) return 0;
  uint32_t code = lead & (0x7fU >> length);
  for (size_t i = 1; i < length; ++i) {
    const auto byte = static_cast<uint8_t>(text[i]);
    if ((byte & 0xc0) != 0x80) return 0;
    code = code << 6 | (byte & 0x3fU);
  }
  return code >= kLeastCode[length] && IsHarmless(code) ? length : 0;
}

}  // namespace

std::string Printable(std::string_view text, size_t bytes_max) {
  std::string shown;
  while (!text.empty()) {
    if (shown.size() >= bytes_max) return shown + "...";
    if (const size_t length = HarmlessLength(text); length != 0) {
      shown += text.substr(0, length);
      text.remove_prefix(length);
    } else {
      shown += fmt::format("\\x{:02x}", static_cast<uint8_t>(text[0]));
      text.remove_prefix(1);
    }
  }
  return shown;
}

}  // namespace harness
