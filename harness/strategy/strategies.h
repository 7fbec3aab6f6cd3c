// The table of strategies. To add one: a class with Next (strategy.h) in its
// own file, and a row in the table in strategies.cc.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string_view>

#include "harness/action/backend/backend.h"
#include "harness/strategy/strategy.h"
#include "harness/world/random.h"
#include "harness/world/setup.h"

namespace harness {

struct StrategyRow {
  std::string_view name;
  std::string_view help;
  // For a run of about `steps` actions in such a cluster.
  std::unique_ptr<Strategy> (*make)(const Setup& setup, uint64_t steps,
                                    Random random);
  uint32_t share;  // Of the runs, relative to the others, that draw it.
  // The same for one with a depth (pct.h), and null for all others.
  std::unique_ptr<Strategy> (*make_with_depth)(const Setup& setup,
                                               uint64_t steps, uint64_t depth,
                                               Random random) = nullptr;
  // The share among the runs of a subject, if it differs from `share`.
  uint32_t subject_share = share;
};

std::span<const StrategyRow> Strategies();

// The row of this name, or null.
const StrategyRow* FindStrategy(std::string_view name);

// One of them, drawn by their shares.
const StrategyRow& DrawStrategy(Random& random);

// The same by their `subject_share`.
const StrategyRow& DrawSubjectStrategy(Random& random);

// The strategy that runs any other one in a cluster that keeps committing.
inline constexpr std::string_view kLively = "lively";

// The strategy of a run or segment: kLively in 7 of 8, and else one of the two
// draws above, so that no schedule becomes unreachable.
const StrategyRow& DrawRunStrategy(bool is_core, Random& random);

// The default length of a run. Actions in a child process cost far more, and
// short runs minimize better.
inline uint64_t DefaultSteps(const Backend& backend) {
  return backend.can(Capability::kChildProcess) ? 500 : 2000;
}

}  // namespace harness
