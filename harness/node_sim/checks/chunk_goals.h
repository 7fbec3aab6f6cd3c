// ChunkGoals: the coverage goals of one node's chunked snapshot transfers.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "harness/node_sim/backend/events.h"
#include "raft/cluster/node/snapshot_chunk.h"
#include "raft/types.h"

namespace harness::node_sim {

// It outlives the node's processes.
class ChunkGoals {
 public:
  // `events` outlives it.
  explicit ChunkGoals(Events& events) : events_(events) {}

  // Every message that the node hands to its transport, and takes from it.
  void Sent(const raft::Message& message);
  void Received(const raft::Message& message);
  // The node has written a leader's snapshot to its log.
  void Installed(raft::Index snapshot);
  void Committed(raft::Index commit);
  void Restarted();

 private:
  // A snapshot of which the node has acknowledged a part.
  struct Incoming {
    raft::Term term = 0;  // The leader's.
    raft::Index index = 0;
  };
  // The last chunk to a peer.
  struct Outgoing {
    raft::SnapshotTransferId id;
    uint64_t end = 0;  // The offset after it.
  };

  Events& events_;
  std::optional<Incoming> incoming_;
  std::map<raft::NodeId, Outgoing> outgoing_;
};

}  // namespace harness::node_sim
