// Revived: another strategy, whose cluster is never stuck for long.
#pragma once

#include <cstdint>
#include <memory>

#include "harness/strategy/strategy.h"

namespace harness {

// Most bugs need a cluster that elects and commits. If nothing has been
// committed for a while, a calm phase without faults replaces the strategy.
// The strategy resumes at the next commit, before most nodes know of it.
class Revived final : public Strategy {
 public:
  // Draws how long the cluster may be stuck.
  Revived(std::unique_ptr<Strategy> strategy, Random random);

  Action Next(const World& world) override;
  void Reseed(Random random) override;

 private:
  Action Calm(const World& world);
  Action Wake(const World& world);
  raft::NodeId DrawNode(const World& world);

  std::unique_ptr<Strategy> strategy_;
  Random random_;
  uint64_t patience_;
  bool begins_calm_;
  uint64_t commits_ = 0;
  uint64_t stuck_for_ = 0;  // The strategy's actions since a commit.
  uint64_t calm_left_ = 0;
  // It stays behind for the first half of the calm phase.
  raft::NodeId straggler_ = raft::kNone;
};

}  // namespace harness
