// The meaning of each option of a simulated node, for the manual.
#pragma once

#include <string_view>

namespace harness::node_sim {

// REQUIRES: settings_table.cc has the option.
std::string_view HelpOf(std::string_view option);

}  // namespace harness::node_sim
