// Checks and counts users' properties (harness/world/properties.h).
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/world/world.h"
#include "raft/base/error.h"

namespace harness {

// The invariant of an Always. Its key is the property's name, and for an
// exception that name and ` throws`.
inline constexpr std::string_view kUserProperty = "user_property";
// Precedes the name of a Sometimes among the coverage goals.
inline constexpr std::string_view kUserGoalPrefix = "sometimes: ";

// kBadConfig for a missing condition, or a name that is empty, repeated or not
// printable.
raft::Result<void> Validate(const std::vector<UserProperty>& properties);
// Gives a new world its properties.
void SetProperties(World& world, const std::vector<UserProperty>& properties);

ClusterStatus StatusOf(const World& world);
// REQUIRES: the world has properties.
std::optional<invariants::Violation> CheckProperties(World& world);
// True if one of `properties` can report a violation with this evidence.
bool HasPropertyOf(const std::vector<UserProperty>& properties,
                   std::string_view evidence);
// For the goal of each Sometimes, the actions after which it held.
std::map<std::string, uint64_t> UserGoals(const World& world);

}  // namespace harness
