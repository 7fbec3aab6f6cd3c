#include "harness/explore/subject/bounds.h"

#include <fmt/format.h>

#include <map>
#include <optional>
#include <string_view>

#include "harness/backends/subject/protocol/names.h"

namespace harness {

raft::Result<void> CheckBounds(Model model, const subject::Rules& rules) {
  using subject::Capability;
  // Without a capability: no subject has it.
  const std::map<std::string_view, std::optional<Capability>> needs = {
      {"crashes", Capability::kCrash},
      {"duplicates", Capability::kDuplicate},
      {"changes", Capability::kChange},
      {"snapshots", Capability::kCompact},
      {"transfers", Capability::kTransfer},
      {"reports", Capability::kLostCalls},
      {"failures", Capability::kStorageErrors},
      {"forgets", std::nullopt},
      {"change_voters", std::nullopt},
      {"change_learners", std::nullopt},
      {"change_how", std::nullopt},
      {"settle", std::nullopt}};
  for (const Bound& bound : Bounds()) {
    const auto found = needs.find(bound.name);
    if (found == needs.end() || bound.of(model) == 0) continue;
    const std::optional<Capability> needed = found->second;
    if (needed && rules.Can(*needed)) continue;
    return raft::Fail(
        raft::ErrorCode::kBadConfig,
        needed ? fmt::format("{} needs a subject with `{}`", bound.name,
                             NameIn(subject::kCapabilityNames, *needed))
               : fmt::format("{} does not apply to a subject", bound.name));
  }
  if (model.goals.empty()) return {};
  return raft::Fail(raft::ErrorCode::kBadConfig,
                    "goals does not apply to a subject");
}

}  // namespace harness
