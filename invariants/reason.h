// One reason for a violation, as returned by the helpers of a check.
#pragma once

#include <string>
#include <string_view>

namespace invariants {

// Both fields are empty if nothing is wrong.
struct Reason {
  std::string_view key;  // Becomes Violation::key, or a part of it.
  std::string text;      // Becomes a part of Violation::evidence.
};

}  // namespace invariants
