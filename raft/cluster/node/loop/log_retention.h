// LogRetention: follows the peers that lag, and decides how much of the log a
// compaction keeps for them.
#pragma once

#include <cstdint>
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

  // True if a peer that responds needs one.
  bool PeerNeedsSnapshot() const;
  // The same, also for a silent peer that may resume its transfer.
  bool TransferMayResume() const;
  // Returns how many entries up to `end` stay. `snapshot_bytes` is the size of
  // the newest full snapshot. With `for_absent`, members that do not respond
  // count too, because a snapshot for them may prove too large.
  uint64_t LogToKeep(Index end, uint64_t snapshot_bytes, bool for_absent) const;
  // Empty unless a peer needs one snapshot after another.
  std::string Problem() const;

 private:
  using Peer = loop_state::PeerRecord;

  bool Responds(const Peer& peer) const;
  // Null unless this node leads, and still waits for that member.
  const Progress* ProgressIfAwaited(NodeId id, const Peer& peer) const;
  bool NeedsSnapshot(NodeId id, const Peer& peer) const;
  Index FirstMissingAnywhere() const;

  const LoopContext& loop_;
  const LogSizes& sizes_;
  Index reported_missing_ = 1;  // By the last heartbeat; 1 if it is unknown.
  Index earlier_commit_ = 0;    // At most an election timeout old.
};

}  // namespace raft
