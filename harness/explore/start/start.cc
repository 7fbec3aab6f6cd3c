#include "harness/explore/start/start.h"

#include <memory>
#include <utility>

#include "harness/explore/start/bounds.h"

namespace harness {

raft::Result<Model> StartFrom(Model bounds, const Trace& trace,
                              std::optional<uint64_t> step) {
  const std::shared_ptr<Backend> backend = BackendOf(trace);
  const auto fits =
      FitBounds(bounds, backend->capabilities(ClusterOf(trace).settings));
  if (!fits) return std::unexpected(fits.error());
  std::shared_ptr<ReplyMemo> memo = backend->Memoize();
  raft::Result<TracePrefix> prefix = PrefixOf(trace, step);
  if (!prefix) return std::unexpected(prefix.error());
  Start start = {*std::move(prefix), std::move(memo)};
  start.trace.isolation_ms = 0;
  bounds.setup = trace.setup;
  bounds.terms =
      bounds.terms + start.highest_term - 1;  // A model counts from term 1.
  bounds.in_flight += start.world.network.in_flight();
  // Log entries, election timeouts and opaque messages may depend on ids.
  bounds.node_symmetry = 0;
  bounds.value_symmetry = 0;
  bounds.start = std::make_shared<const Start>(std::move(start));
  if (auto valid = Validate(bounds); !valid) {
    return std::unexpected(valid.error());
  }
  return bounds;
}

}  // namespace harness
