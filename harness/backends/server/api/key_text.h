// Keys, values and conditions as docs/kv-server.md spells them.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "harness/world/random.h"

namespace harness::server_sim {

// The spelling of a name in a stored key.
std::string Canonical(std::string_view name);
// Any of the spellings of `name` in a path. Its first 2 bytes stay as they
// are.
std::string DrawSpelling(std::string_view name, Random& random);
// As the value of a parameter.
std::string InQuery(std::string_view text);
std::string TagOf(std::string_view value);

struct Condition {
  std::string fields;  // Each line has its end.
  bool holds = true;
};
// Draws an If-Match, or with `none` an If-None-Match, for a key with `value`.
Condition DrawCondition(bool none, const std::optional<std::string>& value,
                        Random& random);

}  // namespace harness::server_sim
