// Which Raftproof this is. CHANGELOG.md says what each version brought.
#pragma once

#include <string_view>

namespace raft {

// Major, minor and patch, as semver.org has them. docs/compatibility.md lists
// what a new version keeps.
inline constexpr std::string_view kVersion = "0.10.0";

}  // namespace raft
