#include "harness/node_sim/node_space.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "harness/backends/node/node_backend.h"
#include "harness/strategy/byte_setup.h"

namespace harness::node_sim {
namespace {

class NodeSpace final : public ScheduleSpace {
 public:
  NodeSpace(std::shared_ptr<Backend> backend, const FuzzFlags& flags)
      : ScheduleSpace(std::move(backend), flags.set),
        only_set_(flags.only_set) {}

  raft::Result<ClusterSettings> DrawCluster(Random& random) const override {
    if (only_set_) {
      return raft::Fail(raft::ErrorCode::kBadConfig,
                        "--only-set works only for the core");
    }
    return ScheduleSpace::DrawCluster(random);
  }

  std::optional<Schedule> Decode(std::string_view bytes) const override {
    uint64_t seed = 0;
    for (const char byte : bytes.substr(0, sizeof(seed))) {
      seed = seed << 8U | static_cast<uint8_t>(byte);
    }
    bytes.remove_prefix(std::min(bytes.size(), sizeof(seed)));
    Random random(seed);
    const auto drawn = SeededNodeCluster(backend(), random);
    const ClusterSettings cluster = {drawn.setup, drawn.settings.options};
    if (!Contains(cluster)) return std::nullopt;
    return Schedule{.cluster = cluster,
                    .segments = {ExplicitSegment(random.Below(kMixes), bytes)},
                    .liveness_option = 0};
  }

 private:
  bool only_set_;
};

}  // namespace

std::unique_ptr<ScheduleSpace> MakeNodeSpace(std::vector<Workload> workloads,
                                             const FuzzFlags& flags) {
  auto backend = OpenNodeBackend(std::move(workloads));
  if (!backend) {
    fmt::print(stderr, "cannot simulate: {}\n", backend.error().Text());
    std::abort();
  }
  return std::make_unique<NodeSpace>(*std::move(backend), flags);
}

}  // namespace harness::node_sim
