#include "harness/explore/explore_options.h"

#include "harness/explore/start/start.h"

namespace harness {

raft::Result<void> Validate(const Model& model, const ExploreOptions& options) {
  if (const auto valid = Validate(model); !valid) {
    return std::unexpected(valid.error());
  }
  if (options.order == Order::kDepth && model.depth == 0) {
    return raft::Fail(raft::ErrorCode::kBadConfig,
                      "--order depth needs a bound: --set depth=N");
  }
  if (!model.start) return Validate(model.setup);
  if (!Can(model, Capability::kValues) &&
      (options.jobs != 1 || !options.checkpoint.empty() ||
       !options.resume.empty())) {
    return raft::Fail(
        raft::ErrorCode::kBadConfig,
        "--jobs, --checkpoint and --resume do not apply to a subject or the "
        "threaded node");
  }
  return {};
}

}  // namespace harness
