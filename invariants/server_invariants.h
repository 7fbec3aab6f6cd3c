// The invariants of whole servers. harness/backends/server checks them.
#pragma once

#include <array>
#include <span>
#include <string_view>

#include "invariants/all.h"

namespace invariants {

// The rows have no `check`.
std::span<const Invariant> ServerInvariants();

// The invariants of other tables that servers are checked for, too.
inline constexpr auto kSharedWithServers = std::to_array<std::string_view>(
    {"linearizability", "no_panic", "progress", "resources_are_bounded",
     "refusals_have_a_cause", "costs_have_a_cause"});

}  // namespace invariants
