#include "harness/backends/node/scaled_limits.h"

#include <algorithm>
#include <bit>
#include <string_view>

namespace harness::node_sim {
namespace {

// Larger values are the library's defaults, or as good as unlimited.
constexpr uint64_t kSmallValueMax = 4096;

// The power of 2 by which the workload exceeds what small limits are meant for.
uint64_t FactorOf(Scale scale, const WorkloadSizes& sizes) {
  const auto ratio = [](uint64_t bytes, uint64_t usual_bytes) {
    return std::bit_ceil((bytes + usual_bytes - 1) / usual_bytes);
  };
  switch (scale) {
    case Scale::kCommands:
      return ratio(sizes.command, 64);
    case Scale::kResults:
      return ratio(sizes.result, 64);
    case Scale::kSnapshots:
      return ratio(sizes.snapshot, 256);
    case Scale::kSnapshotCost:  // A large state would take most of the time.
      return std::min<uint64_t>(ratio(sizes.snapshot, 64U << 10U), 16);
    case Scale::kNone:
      break;
  }
  return 1;
}

}  // namespace

uint64_t Scaled(uint64_t value, Scale scale, const WorkloadSizes& sizes) {
  if (value > kSmallValueMax) return value;
  return std::min(value * FactorOf(scale, sizes), kScaledValueMax);
}

// A message must fit into the bytes in flight, so those two scale together.
void ScaleSetup(const WorkloadSizes& sizes, std::span<const std::string> chosen,
                Setup& setup) {
  const bool has_chosen = std::ranges::any_of(chosen, [](std::string_view one) {
    return one.starts_with("max_size_per_message=") ||
           one.starts_with("max_inflight_bytes=");
  });
  for (const auto field :
       {&Setup::max_committed_size, &Setup::max_uncommitted_size})
    setup.*field = Scaled(setup.*field, Scale::kCommands, sizes);
  if (has_chosen) return;
  for (const auto field :
       {&Setup::max_size_per_message, &Setup::max_inflight_bytes})
    setup.*field = Scaled(setup.*field, Scale::kCommands, sizes);
}

}  // namespace harness::node_sim
