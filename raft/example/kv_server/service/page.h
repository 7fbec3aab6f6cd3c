// The live page of the cluster: one HTML file with all that it needs.
#pragma once

#include <string_view>

namespace kv {

std::string_view LivePage();

}  // namespace kv
