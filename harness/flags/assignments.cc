#include "harness/flags/assignments.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "harness/flags/nearest.h"

namespace harness {

std::string WrongNames(const std::vector<std::string>& assignments,
                       std::span<const std::string_view> names) {
  std::set<std::string_view> seen;
  for (const std::string_view assignment : assignments) {
    const size_t equals = assignment.find('=');
    if (equals == std::string_view::npos) {
      return fmt::format("'{}' is not name=value", assignment);
    }
    const std::string_view name = assignment.substr(0, equals);
    if (std::ranges::find(names, name) == names.end()) {
      return fmt::format("unknown setting '{}'{}", name,
                         DidYouMean(name, names));
    }
    if (!seen.insert(name).second) {
      return fmt::format("{} is set twice", name);
    }
  }
  return {};
}

}  // namespace harness
