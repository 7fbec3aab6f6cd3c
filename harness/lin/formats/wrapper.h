// Finds the operations in a file that wraps them in an object or a map, such as
// {"seed": 7, "ops": [...]} or {:history [...]}.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace harness {

struct WrapperMember {
  std::string name;
  size_t begin = 0;  // The offset of its value.
  // If the value is a list that starts with a map: the names in that map.
  std::vector<std::string> element_names = {};
  std::string_view value = {};  // As written, in the scanned text.
};

struct WrapperMembers {
  std::vector<WrapperMember> members;
  // The offset behind the closing brace; npos if the text ends before it.
  size_t end = std::string_view::npos;
};

// Lists the members of a JSON object or an EDN map without parsing their
// values. `text` starts behind the opening brace, or behind a value.
WrapperMembers ScanMembers(std::string_view text, bool is_edn);

}  // namespace harness
