// Lists inside the description of an option.
#pragma once

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>

#include "harness/flags/terminal.h"
#include "harness/flags/wrap.h"

namespace harness {

// The column in which the help starts the description of an option.
inline constexpr size_t kHelpColumn = 26;

// Returns `text` on a line of its own, with further lines indented below it.
inline std::string HelpItem(std::string_view text) {
  constexpr size_t kWidthMin = 20;
  constexpr size_t kHangingIndent = 4;
  const size_t width =
      std::max<size_t>(TerminalWidth(), kHelpColumn + kWidthMin) - kHelpColumn;
  return "\n  " + Wrapped(text, width, kHangingIndent);
}

}  // namespace harness
