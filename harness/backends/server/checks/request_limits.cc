#include "harness/backends/server/checks/request_limits.h"

#include <array>
#include <cstdint>
#include <string_view>

#include "raft/cluster/node/node_options.h"

namespace harness::server_sim {

bool IsPastALimit(Run& run, const Call& call, unsigned status) {
  // At most what the client and the service add to a head or a value.
  constexpr uint64_t kAddedBytes = 150;
  struct Limit {
    std::string_view part;
    uint64_t bytes = 0;
    uint64_t most = 0;  // 0: the shipped limit, which no request reaches.
    uint64_t unknown_bytes = 0;
    unsigned refusal = 0;
  };
  const Settings& settings = run.settings;
  const uint64_t command_bytes_max =
      settings.frame_bytes == 0
          ? 0
          : settings.frame_bytes - raft::kCommandOverheadBytes;
  // In the order in which a server meets them.
  const auto limits = std::to_array<Limit>(
      {{"head", call.head_bytes, settings.head_bytes_max(), kAddedBytes, 431},
       {"body", call.bytes, settings.value_bytes_max, 0, 413},
       {"command", call.bytes, command_bytes_max, kAddedBytes, 409}});
  for (const Limit& limit : limits) {
    if (limit.most == 0 || limit.bytes + limit.unknown_bytes <= limit.most)
      continue;
    if (status == 431) run.events.Reach(Milestone::kHeadTooLong);
    if (status == limit.refusal) return true;
    if (limit.bytes <= limit.most) continue;
    if (status == 503) return true;
    run.events.Violate(
        node_sim::kResourcesAreBounded, limit.part,
        "member {} answered a {} of {} bytes with status {}; the limit is {}",
        call.at, limit.part, limit.bytes, status, limit.most);
    return true;
  }
  return false;
}

}  // namespace harness::server_sim
