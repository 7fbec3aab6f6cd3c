// LogRetention: follows the peers that lag, and decides how much of the log a
// compaction keeps for them.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "raft/cluster/node/log_sizes.h"
#include "raft/cluster/node/loop/loop_context.h"
#include "raft/cluster/node/loop_state.h"
#include "raft/types.h"

namespace raft {

// Belongs to the node's loop.
class LogRetention {
 public:
  // The references outlive it. `sizes` are those of the applied entries.
  LogRetention(const LoopContext& loop, const LogSizes& sizes)
      : loop_(loop), sizes_(sizes) {}

  void OnContact(NodeId peer);
  void OnSnapshotSent(NodeId peer, Index index);
  // A follower may become the leader, so heartbeats tell it the first entry
  // that any member lacks.
  void ReportIn(Message& heartbeat) const;
  void OnHeartbeat(const Message& heartbeat);
  void Tick();

  bool PeerNeedsSnapshot() const;
  // Returns how many entries up to `end` stay. `snapshot_bytes` is the size of
  // the newest full snapshot. With `for_absent`, members that do not respond
  // count too, because a snapshot for them may prove too large.
  uint64_t LogToKeep(Index end, uint64_t snapshot_bytes, bool for_absent) const;
  // Empty unless a peer needs one snapshot after another.
  std::string Problem() const;

 private:
  struct Peer : loop_state::Contact {
    uint64_t snapshots = 0;  // Different ones, since it last caught up.
  };

  // Null unless this node leads and has lately heard from that member.
  const Progress* ProgressIfPresent(NodeId id, const Peer& peer) const;
  Index FirstMissingAnywhere() const;

  const LoopContext& loop_;
  const LogSizes& sizes_;
  std::map<NodeId, Peer> peers_;
  Index reported_missing_ = 1;  // By the last heartbeat; 1 if it is unknown.
  Index earlier_commit_ = 0;    // At most an election timeout old.
};

}  // namespace raft
