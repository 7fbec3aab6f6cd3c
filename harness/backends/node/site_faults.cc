#include "harness/backends/node/site_faults.h"

namespace harness::node_sim {

std::optional<FileEffect> SiteFaults::Count(uint64_t site) {
  ++calls_.at(site);
  for (auto aim = aims_.begin(); !paused_ && aim != aims_.end(); ++aim) {
    if (aim->site != site || --aim->nth != 0) continue;
    const FileEffect effect = aim->effect;
    aims_.erase(aim);
    struck_.push_back(site);
    if (on_strike != nullptr) on_strike(site, effect);
    return effect;
  }
  return std::nullopt;
}

void SiteFaults::AddTo(FileSiteCounts& counts) const {
  for (uint64_t site = 0; site < calls_.size(); ++site) {
    if (calls_[site] != 0) counts[site].calls += calls_[site];
  }
  for (const uint64_t site : struck_) ++counts[site].struck;
}

}  // namespace harness::node_sim
