// IdleReplication: checks that a leader never waits for its next heartbeat to
// serve a follower that has acknowledged all that it was sent.
#pragma once

#include <map>

#include "harness/backends/node/events.h"
#include "invariants/replica_view.h"
#include "raft/types.h"

namespace harness::node_sim {

// Follows the messages of one process of a node.
class IdleReplication {
 public:
  // `events` outlives it.
  IdleReplication(Events& events, raft::NodeId node)
      : events_(events), node_(node) {}

  void OnSent(const raft::Message& message);
  void OnReceived(const raft::Message& message);
  // REQUIRES: no worker has a task, so no read is under way.
  void CheckIdle(const invariants::NodeView& view,
                 const raft::ConfState& members) const;

 private:
  struct Follower {
    raft::Term term = 0;
    raft::Index sent = 0;  // The end of the last entries or snapshot.
    raft::Index acknowledged = 0;
  };

  Events& events_;
  const raft::NodeId node_;
  std::map<raft::NodeId, Follower> followers_;
};

}  // namespace harness::node_sim
