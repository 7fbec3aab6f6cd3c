// TransferWatch: measures the progress of snapshot transfers. A snapshot can
// have any size, so budgets and deadlines grow while its chunks arrive.
#pragma once

#include <algorithm>
#include <cstdint>

#include "harness/action/host_parts.h"
#include "harness/world/world.h"

namespace harness {

class TransferWatch {
 public:
  // `world` outlives it.
  explicit TransferWatch(const World& world)
      : world_(&world), before_(Counts().stored) {}

  // The chunks that followers have stored since the construction. Transfers
  // that keep starting again do not count for ever.
  uint64_t Chunks() const {
    constexpr uint64_t kSnapshotsPerNode = 4;
    const ChunkCounts now = Counts();
    return std::min(
        now.stored - before_,
        kSnapshotsPerNode * world_->setup().total() * now.per_snapshot);
  }
  // Those chunks justify so many actions.
  uint64_t Actions() const {
    constexpr uint64_t kActionsPerChunk = 40;
    return kActionsPerChunk * Chunks();
  }

 private:
  ChunkCounts Counts() const {
    const WorkloadHost* const host =
        world_->can(Capability::kWorkload) ? WorkloadOf(*world_) : nullptr;
    return host == nullptr ? ChunkCounts() : host->chunks();
  }

  const World* world_;
  uint64_t before_;
};

}  // namespace harness
