// RunRecipe: the parameters of a run that other runs can inherit.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "harness/strategy/schedule/cluster_settings.h"
#include "harness/strategy/strategies.h"
#include "raft/base/error.h"

namespace harness {

struct RunRecipe {
  ClusterSettings cluster;
  const StrategyRow* strategy = nullptr;
  uint64_t weights = 0;  // The seed of what the strategy draws once per run.
  // The file sites at which a variation aims faults. It does not pass them on.
  std::vector<uint64_t> aims = {};
  friend bool operator==(const RunRecipe&, const RunRecipe&) = default;
};

// Returns the value of `--vary`: `STRATEGY:WEIGHTS`, `:SITE` for each aim, and
// then the settings.
std::string ToText(const RunRecipe& recipe);

// The reverse. kBadConfig names the invalid part.
raft::Result<RunRecipe> ParseRecipe(std::string_view text);

}  // namespace harness
