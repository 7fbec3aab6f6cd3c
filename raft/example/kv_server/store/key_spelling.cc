#include "raft/example/kv_server/store/key_spelling.h"

#include <algorithm>
#include <optional>

#include "raft/example/kv_server/store/text.h"

namespace kv {

std::string DecodeSpelling(std::string_view spelling) {
  std::string name;
  name.reserve(spelling.size());
  while (!spelling.empty()) {
    const std::optional<std::string> escaped =
        spelling.front() == '%' ? PercentDecode(spelling.substr(0, 3))
                                : std::nullopt;
    name += escaped ? escaped->front() : spelling.front();
    spelling.remove_prefix(escaped ? 3 : 1);
  }
  return name;
}

std::string CanonicalSpelling(std::string_view spelling) {
  return PercentEncode(DecodeSpelling(spelling));
}

bool IsCanonicalSpelling(std::string_view spelling) {
  // Most keys consist of these, and need no copy.
  const auto is_common = [](char c) {
    return (c >= '-' && c <= ';') || (c >= 'a' && c <= 'z') ||
           (c >= 'A' && c <= 'Z') || c == '_';
  };
  return std::ranges::all_of(spelling, is_common) ||
         CanonicalSpelling(spelling) == spelling;
}

}  // namespace kv
