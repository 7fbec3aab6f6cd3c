// SiteFaults: counts one node's calls at each file site, and holds the faults
// that are aimed at them.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "harness/action/host_parts.h"
#include "harness/action/named/file_sites.h"
#include "harness/action/named/node_faults.h"

namespace harness::node_sim {

// The counts and faults outlast a process.
class SiteFaults {
 public:
  // `nth` counts from 1.
  void Aim(uint64_t site, uint64_t nth, FileEffect effect) {
    aims_.push_back({site, nth, effect});
  }
  void Clear() { aims_.clear(); }
  // While it is paused, no fault strikes.
  void SetPaused(bool paused) { paused_ = paused; }

  // Counts one call, and removes the fault that strikes it.
  std::optional<FileEffect> Count(uint64_t site);
  void AddTo(FileSiteCounts& counts) const;

  // Precedes the effect of each fault. May be null.
  std::function<void(uint64_t site, FileEffect effect)> on_strike;

 private:
  struct Fault {
    uint64_t site = 0;
    uint64_t nth = 0;
    FileEffect effect = FileEffect::kError;
  };

  std::vector<Fault> aims_;
  bool paused_ = false;
  std::array<uint32_t, kFileSites> calls_ = {};
  std::vector<uint64_t> struck_;
};

}  // namespace harness::node_sim
