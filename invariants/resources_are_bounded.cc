#include "invariants/resources_are_bounded.h"

#include <fmt/format.h>

#include <string>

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
