// The coverage goals of a node that no step of its core shows.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <vector>

#include "harness/backends/node/events.h"
#include "harness/backends/node/operations.h"
#include "harness/backends/node/run_state.h"
#include "invariants/view.h"
#include "raft/cluster/node/answer.h"
#include "raft/cluster/node/glance.h"
#include "raft/transport/node_messages.h"
#include "raft/types.h"

namespace harness::node_sim {

// The goals of chunked snapshot transfers. It outlives the node's processes.
class ChunkGoals {
 public:
  // `events` outlives it.
  explicit ChunkGoals(Events& events) : events_(events) {}

  // Every message that the node hands to its transport, and takes from it.
  // `newest` is the index of its newest snapshot.
  void Sent(const raft::Message& message, raft::Index newest);
  void Received(const raft::Message& message);
  // The node has written a leader's snapshot to its log.
  void Installed(raft::Index snapshot);
  void Committed(raft::Index commit);
  void WentDown(const Member& member, bool power_cut);
  // `loaded` is the index of the snapshot that it has started from.
  void Restarted(raft::Index loaded);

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
  raft::Index finished_ = 0;  // The last snapshot in chunks, until a restart.
  bool lost_power_ = false;   // Since the last start.
};

// The goals of one process.
class NodeGoals {
 public:
  // The references outlive it.
  NodeGoals(RunState& run, raft::NodeId node, ChunkGoals& chunks)
      : run_(run), node_(node), chunks_(chunks) {}

  // A client is about to propose `command`.
  void Proposing(const Operation& command);
  // The proposal has posted no task, because a batch was waiting.
  void JoinedBatch(const Operation& command);
  void Ended(const Operation& operation, const raft::Answer& answer);

  // The node has taken `packet` from its transport.
  void Received(const Packet& packet, bool has_unfinished_snapshot);

  // As in raft::Watcher.
  void Heard(const raft::Message& message);
  void Said(const raft::Message& message);
  void Wrote(const raft::SnapshotPtr& snapshot,
             std::span<const raft::Entry> entries);
  void Rested(const raft::Glance& glance);
  void Stepped(const invariants::Step& step);

 private:
  // The calls with one command.
  struct Proposals {
    uint64_t open = 0;
    uint64_t unforwarded = 0;
  };

  void CountProblems(const raft::Glance& glance);
  const NodeMember& member() const {
    return static_cast<const NodeMember&>(run_.world->member(node_));
  }

  RunState& run_;
  const raft::NodeId node_;
  ChunkGoals& chunks_;
  // Operations by their numbers.
  std::map<uint32_t, Proposals> proposals_;
  std::set<uint32_t> batched_;
  std::vector<uint32_t> ended_;           // In this round.
  raft::EntryId ids_entry_;               // The last one, until it is applied.
  const bool has_limits_ = !run_.healed;  // See WithRaisedLimits.
  uint64_t digests_compared_ = 0;
  uint64_t failed_snapshots_ = 0;
  raft::Problems problems_;      // After the last round.
  bool began_transfer_ = false;  // In this round.
};

}  // namespace harness::node_sim
