// Describes the stack of a forked child as a violation. Its key has only names
// of functions, so it survives a rebuild. addr2line supplies them.
#pragma once

#include <cstddef>
#include <span>
#include <string>

#include "invariants/view.h"

namespace harness {

// A stack that is this deep counts as an overflow.
inline constexpr size_t kStackFramesMax = 256;

// `stack` comes from backtrace(3). The key has the 3 innermost functions of the
// tested code.
invariants::Violation CrashViolation(const std::string& cause,
                                     std::span<void* const> stack);

// The innermost functions of a loop vary, so the key has the one through which
// the harness entered the tested code.
invariants::Violation HangViolation(const std::string& kind,
                                    std::span<void* const> stack);

}  // namespace harness
