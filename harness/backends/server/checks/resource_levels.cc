#include "harness/backends/server/checks/resource_levels.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <functional>
#include <ranges>
#include <string>
#include <string_view>

#include "raft/base/check.h"

namespace harness::server_sim {
namespace {

struct Resource {
  std::string_view key;  // Of the violation.
  std::string_view unit;
  uint64_t Timeline::Sample::* field = nullptr;
  // The slowest growth that counts, per 1,000 requests.
  uint64_t leak = 0;
};

// A leaked connection or timer also takes memory, so those come first. Buffers
// that reach new sizes add some kilobytes in each period, but no blocks.
constexpr auto kResourceRows = std::to_array<Resource>({
    {"connections_grow", "connections", &Timeline::Sample::connections},
    {"timers_grow", "timers", &Timeline::Sample::timers},
    {"files_grow", "files", &Timeline::Sample::files},
    {"heap_grows", "bytes of heap", &Timeline::Sample::heap_bytes, 8000},
    {"heap_grows", "blocks of heap", &Timeline::Sample::heap_blocks, 16},
});

// Growth in so many doublings in a row is a leak.
constexpr size_t kDoublings = 3;
// In the first doubling. A compaction alone may leave 2 files more.
constexpr uint64_t kLeastGrowth = 3;
// A level is the lowest of so many last samples, which hides work in flight.
constexpr size_t kSamplesPerLevel = 3;

}  // namespace

ResourceLevels::ResourceLevels(Run& run)
    : run_(run), counters_(run.settings.setup.nodes) {
  static_assert(kResourceRows.size() == kResources);
  run.timeline.idle_samples.resize(run.settings.setup.nodes);
}

void ResourceLevels::Add(NodeId id, const Timeline::Sample& sample) {
  RAFT_CHECK(sample.heap_bytes > 0, "the heap of member {} is not counted", id);
  run_.timeline.idle_samples[id - 1].push_back(sample);
}

void ResourceLevels::EndPeriod(uint64_t requests) {
  Period& period = periods_.emplace_back();
  period.requests = requests;
  period.counters = counters_;
  period.allocations = run_.heap.allocations();
  for (const auto& samples : run_.timeline.idle_samples) {
    auto& level = period.levels.emplace_back();
    level.fill(UINT64_MAX);
    for (const Timeline::Sample& sample :
         samples | std::views::reverse | std::views::take(kSamplesPerLevel)) {
      for (size_t i = 0; i < kResources; ++i)
        level[i] = std::min(level[i], sample.*kResourceRows[i].field);
    }
  }
  if (periods_.size() == 2) run_.events.Reach(Milestone::kResourcesCompared);
  if (periods_.size() <= kDoublings) return;
  for (size_t resource = 0; resource < kResources; ++resource) {
    for (size_t member = 0; member < period.levels.size(); ++member) {
      if (HasAlwaysGrown(member, resource)) Report(member, resource);
    }
  }
}

bool ResourceLevels::HasAlwaysGrown(size_t member, size_t resource) const {
  for (size_t i = 1; i < periods_.size(); ++i) {
    const Period& before = periods_[i - 1];
    const Period& after = periods_[i];
    const uint64_t least =
        std::max(kResourceRows[resource].leak *
                     (after.requests - before.requests) / 1000,
                 kLeastGrowth << (i - 1));
    if (after.levels[member][resource] <
        before.levels[member][resource] + least)
      return false;
  }
  return true;
}

bool ResourceLevels::IsInDoubt() const {
  if (periods_.size() < 2 || periods_.size() > kDoublings) return false;
  for (size_t member = 0; member < periods_[0].levels.size(); ++member) {
    for (size_t resource = 0; resource < kResources; ++resource) {
      if (HasAlwaysGrown(member, resource)) return true;
    }
  }
  return false;
}

std::string ResourceLevels::GrownCounters(size_t member) const {
  std::vector<std::string> grown;
  for (const auto& [name, last] : periods_.back().counters[member]) {
    const auto count = [&](const Period& period) {
      const auto found = period.counters[member].find(name);
      return found == period.counters[member].end() ? 0 : found->second;
    };
    if (std::ranges::adjacent_find(periods_, std::greater_equal(), count) ==
        periods_.end())
      grown.push_back(fmt::format("{} {}", last - count(periods_[0]), name));
  }
  if (grown.empty()) return "";
  return fmt::format("; these counters of the member grew with it: {}",
                     fmt::join(grown, ", "));
}

void ResourceLevels::Report(size_t member, size_t resource) {
  const Period& first = periods_.front();
  const uint64_t from = first.levels[member][resource];
  const uint64_t to = periods_.back().levels[member][resource];
  const uint64_t requests = periods_.back().requests - first.requests;
  const Resource& row = kResourceRows[resource];
  const std::string blocks =
      row.leak == 0
          ? ""
          : "; the largest new part is " +
                run_.heap.DescribeNewBlocks(member + 1, first.allocations);
  run_.events.Violate(
      node_sim::kResourcesAreBounded, row.key,
      "under a steady load, member {} went from {} to {} {} in {} requests, "
      "which is {:.3g} per request{}{}",
      member + 1, from, to, row.unit, requests,
      static_cast<double>(to - from) / static_cast<double>(requests), blocks,
      GrownCounters(member));
}

}  // namespace harness::server_sim
