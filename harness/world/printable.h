// Makes untrusted text safe to print.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace harness {

// Returns `text` as one line of valid UTF-8 that a terminal shows as it is.
// Control characters, direction overrides and invalid bytes become `\xNN`. Text
// beyond `bytes_max` is replaced by "...".
std::string Printable(std::string_view text, size_t bytes_max = 300);

}  // namespace harness
