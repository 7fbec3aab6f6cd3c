// Names for the numeric values of settings: `async` for 2, `1,3` for the bit
// mask 5. Users may write either; stored formats hold only the number.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace harness {

// The names that one setting accepts. The default accepts only numbers.
struct ValueNames {
  std::span<const std::string_view> choices = {};  // Indexed by value.
  bool is_node_set = false;  // The value has bit n - 1 set for node n.
  uint64_t all_nodes = 0;    // The value of `all`; 0 if `all` is not accepted.
};

inline constexpr std::array<std::string_view, 2> kOffOn = {"off", "on"};

// Returns the value that `text` names, or nothing if `text` is not a name. A
// node set is `none`, `all`, `node3` or a list such as `1,3`. A plain number is
// never a name, because `3` is the bit mask of nodes 1 and 2.
std::optional<uint64_t> ParseValueName(const ValueNames& names,
                                       std::string_view text);

// Returns the name of `value`, or its digits if it has no name.
std::string FormatValue(const ValueNames& names, uint64_t value);

// Lists the choices, as in `off or on`. Empty if there are none.
std::string ListChoices(const ValueNames& names);

// Describes all that a setting with the range [least, most] accepts, in a
// phrase that can follow "must be".
std::string AllowedValues(const ValueNames& names, uint64_t least,
                          uint64_t most);

}  // namespace harness
