#include "harness/backends/node/scaled_limits.h"

#include <algorithm>
#include <array>
#include <bit>
#include <charconv>
#include <cstdint>
#include <memory>
#include <string_view>

namespace harness::node_sim {
namespace {

// Larger values are the library's defaults, or as good as unlimited.
constexpr uint64_t kSmallValueMax = 4096;
// Below every default, by which the checks recognize a small limit.
constexpr uint64_t kScaledValueMax = uint64_t{2} << 20U;

// The power of 2 by which `bytes` exceed what the small limits are meant for.
uint64_t FactorOf(uint64_t bytes, uint64_t usual_bytes) {
  return std::bit_ceil((bytes + usual_bytes - 1) / usual_bytes);
}

uint64_t ByCommands(const WorkloadSizes& sizes) {
  return FactorOf(sizes.command, 64);
}
uint64_t ByResults(const WorkloadSizes& sizes) {
  return FactorOf(sizes.result, 64);
}
uint64_t BySnapshots(const WorkloadSizes& sizes) {
  return FactorOf(sizes.snapshot, 256);
}
// Snapshots of a large state would take most of the time.
uint64_t BySnapshotCost(const WorkloadSizes& sizes) {
  constexpr uint64_t kFactorMax = 16;
  return std::min(FactorOf(sizes.snapshot, 64 << 10), kFactorMax);
}

struct ScaledOption {
  std::string_view name;
  uint64_t smallest;
  uint64_t (*factor)(const WorkloadSizes&);
};

constexpr auto kScaledOptions = std::to_array<ScaledOption>({
    {"snapshot_every", 1, BySnapshotCost},
    {"snapshot_chunk_bytes", 40, BySnapshots},
    {"snapshot_bytes_max", 40, BySnapshots},
    {"result_bytes_max", 2, ByResults},
    {"command_bytes_max", 15, ByCommands},
    {"message_bytes_max", 100, ByCommands},
    {"log_kept_bytes", 200, ByCommands},
    {"log_kept_bytes_max", 600, ByCommands},
    {"snapshot_log_bytes_min", 400, ByCommands},
    {"segment_bytes", 700, ByCommands},
    {"cache_bytes", 200, ByCommands},
});

uint64_t Scaled(uint64_t value, uint64_t factor) {
  return value > kSmallValueMax ? value
                                : std::min(value * factor, kScaledValueMax);
}

const ScaledOption* FindScaled(std::string_view name) {
  const auto* const found =
      std::ranges::find(kScaledOptions, name, &ScaledOption::name);
  return found == kScaledOptions.end() ? nullptr : found;
}

// A message must fit into the bytes in flight, so those two scale together.
void ScaleSetup(uint64_t factor, std::span<const std::string> chosen,
                Setup& setup) {
  const bool has_chosen = std::ranges::any_of(chosen, [](std::string_view one) {
    return one.starts_with("max_size_per_message=") ||
           one.starts_with("max_inflight_bytes=");
  });
  for (const auto field :
       {&Setup::max_committed_size, &Setup::max_uncommitted_size})
    setup.*field = Scaled(setup.*field, factor);
  if (has_chosen) return;
  for (const auto field :
       {&Setup::max_size_per_message, &Setup::max_inflight_bytes})
    setup.*field = Scaled(setup.*field, factor);
}

}  // namespace

void AllowScaledValues(Option& option) {
  if (const ScaledOption* const scaled = FindScaled(option.name)) {
    option.number_min = scaled->smallest;
    option.number_max = kScaledValueMax;
  }
}

void ScaleLimits(const WorkloadSizes& sizes,
                 std::span<const std::string> chosen, Cluster& cluster) {
  ScaleSetup(ByCommands(sizes), chosen, cluster.setup);
  for (auto& [name, text] : cluster.settings.options) {
    const ScaledOption* const scaled = FindScaled(name);
    if (scaled == nullptr) continue;
    uint64_t value = 0;  // Also for a name, such as `default`.
    std::from_chars(text.data(), std::to_address(text.end()), value);
    if (value != 0) text = std::to_string(Scaled(value, scaled->factor(sizes)));
  }
}

}  // namespace harness::node_sim
