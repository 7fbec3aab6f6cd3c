// A node's files and client sessions stay within their limits. The simulator
// counts them from the outside: harness/world/disk/disk_usage.h and
// harness/world/bounded_sessions.h.
#include <fmt/format.h>

#include <string>

#include "invariants/checks.h"

namespace invariants {

std::optional<Violation> ResourcesAreBounded(const Step& step,
                                             const Ghost& /*ghost*/) {
  for (const Resource& resource : step.resources) {
    if (resource.used <= resource.limit) continue;
    return Violation{
        "resources_are_bounded",
        fmt::format("node {} has {} {}; the limit is {}", step.node,
                    resource.used, resource.name, resource.limit),
        std::string(resource.key)};
  }
  return std::nullopt;
}

}  // namespace invariants
