// Promises: the votes and acknowledgements that a node has sent, which must
// survive its crashes (Raft paper, figure 2).
#pragma once

#include "harness/node_sim/events.h"
#include "raft/storage/storage.h"
#include "raft/types.h"

namespace harness::node_sim {

class Promises {
 public:
  void Sent(const raft::Message& message);
  // Reports a violation if the restarted node `id` has lost one of them.
  void Check(raft::NodeId id, const raft::HardState& state,
             const raft::Storage& log, Events& events) const;

 private:
  raft::Term term_ = 0;  // Of the last promise. The others were made in it.
  raft::NodeId vote_ = raft::kNone;
  raft::Index acknowledged_ = 0;
};

}  // namespace harness::node_sim
