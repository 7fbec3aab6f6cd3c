// ReplicationWatch: notices that a leader's entries do not reach a quorum that
// answers its heartbeats, as on a link with a wrong MTU. The leader then steps
// down. It cannot transfer the leadership, because no successor can catch up.
//
// A slow link is no reason to step down, and only the receiver can tell it from
// one that hangs: a proxy acknowledges bytes that it never delivers. Followers
// therefore report PeerTransport::BulkBytesFrom in their heartbeat responses.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "raft/cluster/node/loop/disk_health.h"
#include "raft/cluster/node/node_options.h"
#include "raft/raw_node.h"
#include "raft/transport/peer_transport.h"
#include "raft/types.h"

namespace raft {

// Belongs to the node's loop. All times are in ticks.
class ReplicationWatch {
 public:
  // All arguments outlive it. `transport` may be null.
  ReplicationWatch(const NodeOptions& options, RawNode& node,
                   DiskHealth& health, const PeerTransport* transport)
      : options_(options),
        node_(node),
        health_(health),
        transport_(transport) {}

  void ReportIn(Message& heartbeat_response) const;
  void OnHeartbeatResponse(const Message& response);
  // Precedes each tick of the core. With `makes_snapshot`, a peer waits for a
  // snapshot that this member is still writing.
  void Tick(bool makes_snapshot);

  // After stepping down, this member has the longest log, and would win again.
  bool DefersCampaign() const;
  // Empty unless replication is stalled, or this member has lately stepped
  // down.
  std::string Problem() const;

 private:
  struct Follower {
    Index match = 0;  // At the last tick.
    // Ticks without progress minus those with it. A connection that delivers a
    // prefix after each redial thus still counts as stalled.
    uint64_t stalled = 0;
  };

  const Raft& core() const { return node_.core(); }
  uint64_t timeout() const { return options_.config.election_tick; }
  bool IsMoving(const loop_state::PeerRecord& peer) const;
  bool SteppedDownWithin(uint64_t timeouts) const;
  Index ReplicatedIndex() const;
  uint64_t StepDownTicks() const;
  void TickFollowers(bool waits, bool makes_snapshot);
  uint64_t StallOfBestQuorum() const;
  bool OthersCanLead() const;
  void StepDown();

  const NodeOptions& options_;
  RawNode& node_;
  DiskHealth& health_;
  const PeerTransport* const transport_;

  uint64_t now_ = 0;
  std::map<NodeId, Follower> followers_;
  Index replicated_ = 0;
  uint64_t stalled_ = 0;
  uint64_t replaceable_ = 0;  // Ticks in a row with OthersCanLead.
  uint64_t step_downs_ = 0;   // Recent ones.
  uint64_t stepped_down_at_ = 0;
};

}  // namespace raft
