// The state of the paths between machines, for TCP and UDP alike.
#pragma once

#include <map>
#include <set>
#include <utility>

#include "harness/chaos/supervisor/base.h"
#include "harness/chaos/supervisor/clock.h"

namespace harness::supervisor {

class Links {
 public:
  // One direction between two nodes.
  struct Link {
    bool cut = false;
    Nanos delay = 0;
  };
  // How often the faults took effect.
  struct Counts {
    int held = 0;
    int delayed = 0;
    int reset = 0;
  };

  Links(uint64_t seed, const Clock& clock) : seed_(seed), clock_(clock) {}

  void Set(int from, int to, Link link) { links_[{from, to}] = link; }
  void SetPower(int machine, bool on);
  bool HasPower(int machine) const { return !off_.contains(machine); }
  bool IsOpen(int from, int to) const;

  // Counts a packet that is sent now, and returns when it can arrive.
  Nanos Arrival(int from, int to);
  Counts& counts() { return counts_; }

 private:
  Link Get(int from, int to) const;

  uint64_t seed_;
  const Clock& clock_;
  std::map<std::pair<int, int>, Link> links_;
  std::set<int> off_;
  Counts counts_;
};

}  // namespace harness::supervisor
