// Explains a liveness violation: the final state, what each node waits for, and
// the exchange that keeps repeating.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/action/action.h"
#include "harness/view/frames.h"
#include "harness/world/world.h"
#include "raft/types.h"

namespace harness {

// Watches one liveness phase.
class StallNotes {
 public:
  explicit StallNotes(const World& start) { Remember(start); }

  // To be called after each action of the phase.
  void Note(const World& now, const Action& action);
  // Lines of text. `end` is the world after the phase.
  std::vector<std::string> Explain(const World& end,
                                   const Frames& frames) const;

 private:
  struct Delivery {
    uint64_t round = 0;
    raft::NodeId from = raft::kNone;
    raft::NodeId to = raft::kNone;
    ShownMessage labels;
  };

  void Remember(const World& now);
  size_t Period() const;

  std::vector<Delivery> deliveries_;
  // By link, the oldest message after the previous action.
  std::vector<ShownMessage> oldest_;
  uint64_t round_ = 0;
  raft::NodeId ticked_ = raft::kNone;
};

}  // namespace harness
