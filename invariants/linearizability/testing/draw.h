// Draw: where random choices come from.
#pragma once

#include <cstdint>
#include <functional>

namespace lin {

// Draws a number below its argument.
using Draw = std::function<uint64_t(uint64_t)>;

}  // namespace lin
