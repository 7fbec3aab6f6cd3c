// Makes untrusted text safe to print.
#pragma once

#include <fmt/format.h>

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "raft/describe/quote.h"

namespace harness {

// As `bytes_max`, it cuts nothing.
inline constexpr size_t kWholeText = SIZE_MAX;

// Returns `text` as one line of valid UTF-8 that a terminal shows as it is.
// Control characters, direction overrides and invalid bytes become `\xNN`. Text
// beyond `bytes_max` is replaced by "...".
inline std::string Printable(std::string_view text, size_t bytes_max = 300) {
  std::string shown;
  while (!text.empty()) {
    if (shown.size() >= bytes_max) return shown + "...";
    const raft::DecodedRune first = raft::DecodeRune(text);
    const auto in = [&](char32_t low, char32_t high) {
      return first.rune >= low && first.rune <= high;
    };
    // Controls, direction marks, line separators, overrides, and the two
    // characters that XML forbids.
    if (first.size == 0 || in(0, 0x1f) || in(0x7f, 0x9f) ||
        in(0x200e, 0x200f) || in(0x2028, 0x202e) || in(0x2066, 0x2069) ||
        in(0xfffe, 0xffff)) {
      shown += fmt::format("\\x{:02x}", static_cast<uint8_t>(text[0]));
      text.remove_prefix(1);
    } else {
      shown += text.substr(0, first.size);
      text.remove_prefix(first.size);
    }
  }
  return shown;
}

}  // namespace harness
