#include "harness/strategy/file_aims.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <tuple>
#include <utility>

#include "harness/action/host_parts.h"
#include "harness/action/named/node_faults.h"

namespace harness {
namespace {

Action DrawFileFault(uint64_t site, raft::NodeId node, Random& random) {
  const uint64_t effect = random.Below(node_fault::kEffect.count);
  const uint64_t skipped = random.Below(2) == 0 ? 0 : random.Below(4);
  return {.verb = Verb::kFail,
          .node = node,
          .nth = skipped,
          .key = site + (effect * node_fault::kEffect.stride),
          .option = FailOption(NodeFault::kFileFault, 0)};
}

}  // namespace

std::optional<Action> AimAtASiteOfTheRun(const World& world, raft::NodeId node,
                                         Random& random) {
  const FileSiteCounts sites = FileSitesOf(world);
  if (sites.empty()) return std::nullopt;
  const auto at = static_cast<ptrdiff_t>(random.Below(sites.size()));
  return DrawFileFault(std::next(sites.begin(), at)->first, node, random);
}

WithFileAims::WithFileAims(const Setup& setup,
                           const std::vector<uint64_t>& sites, uint64_t steps,
                           std::unique_ptr<Strategy> strategy, Random random)
    : strategy_(std::move(strategy)) {
  const uint64_t half = std::min<uint64_t>(steps, UINT32_MAX) / 2;
  for (const uint64_t site : sites) {
    // An opening begins only in a world without actions.
    const uint64_t step = 1 + random.Below(half + 1);
    for (raft::NodeId id = 1; id <= setup.total(); ++id) {
      aims_.push_back({step, DrawFileFault(site, id, random)});
    }
  }
  std::ranges::sort(aims_, std::greater(), [](const Aim& aim) {
    return std::tuple(aim.step, aim.fault.key, aim.fault.node);
  });
}

Action WithFileAims::Next(const World& world) {
  const uint64_t step = step_++;
  while (!aims_.empty() && aims_.back().step <= step) {
    const Action fault = aims_.back().fault;
    aims_.pop_back();
    if (world.member(fault.node).up()) return fault;
  }
  return strategy_->Next(world);
}

}  // namespace harness
