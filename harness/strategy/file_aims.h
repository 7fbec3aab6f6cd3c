// Faults that are aimed at file sites (harness/action/named/file_sites.h).
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "harness/strategy/strategy.h"

namespace harness {

// Draws a fault for one of the sites that the run has met, however rare.
// Returns nothing if it has met none.
std::optional<Action> AimAtASiteOfTheRun(const World& world, raft::NodeId node,
                                         Random& random);

// Another strategy, with a fault for each of the given sites on each node.
class WithFileAims final : public Strategy {
 public:
  // The faults are set within the first half of `steps`.
  WithFileAims(const Setup& setup, const std::vector<uint64_t>& sites,
               uint64_t steps, std::unique_ptr<Strategy> strategy,
               Random random);

  Action Next(const World& world) override;

 private:
  struct Aim {
    uint64_t step = 0;  // The earliest one.
    Action fault;
  };

  std::unique_ptr<Strategy> strategy_;
  std::vector<Aim> aims_;  // The earliest last.
  uint64_t step_ = 0;
};

}  // namespace harness
