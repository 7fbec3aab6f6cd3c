#include "harness/explore/start/bounds.h"

#include <fmt/format.h>

#include <map>
#include <string_view>

namespace harness {

raft::Result<void> FitBounds(Model& model, Capabilities can) {
  using enum Capability;
  const std::map<std::string_view, Capability> needs = {
      {"crashes", kCrash},
      {"duplicates", kDuplicate},
      {"changes", kChange},
      {"snapshots", can.Has(kInputQueue) ? kInputQueue : kCompact},
      {"transfers", kTransfer},
      {"reports", can.Has(kLibrary) ? kLibrary : kLostCalls},
      {"failures", can.Has(kLibrary) ? kLibrary : kStorageErrors},
      {"forgets", kDirectCalls},
      {"change_voters", kLibrary},
      {"change_learners", kLibrary},
      {"change_how", kLibrary},
      {"settle", kLibrary}};
  raft::Result<void> fits;
  for (const Bound& bound : Bounds()) {
    const auto found = needs.find(bound.name);
    if (found == needs.end() || bound.of(model) == 0 || can.Has(found->second))
      continue;
    bound.of(model) = 0;
    const auto needed = static_cast<size_t>(found->second);
    fits = raft::Fail(raft::ErrorCode::kBadConfig,
                      needed < kCapabilityNames.size() && !can.Has(kLibrary)
                          ? fmt::format("{} needs a subject with `{}`",
                                        bound.name, kCapabilityNames[needed])
                          : fmt::format("{} does not apply to {}", bound.name,
                                        can.Has(kLibrary) ? "the threaded node"
                                                          : "a subject"));
  }
  if (model.goals.empty() || can.Has(kLibrary)) return fits;
  return raft::Fail(raft::ErrorCode::kBadConfig,
                    "goals does not apply to a subject");
}

}  // namespace harness
