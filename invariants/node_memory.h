// NodeMemory: what the invariants must remember of one node while it is up.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "invariants/facts.h"
#include "raft/base/fingerprint.h"
#include "raft/types.h"

namespace invariants {

// The response that a delivered request calls for.
struct ExpectedResponse {
  raft::MessageType type = raft::MessageType::kHup;
  raft::NodeId to = raft::kNone;
  raft::Term accept_term = 0;  // 0: the request cannot be accepted.
  raft::Index accept_index = 0;
  raft::Term reject_term = 0;  // 0: the request cannot be rejected.
  raft::Index reject_index = 0;
  friend bool operator==(const ExpectedResponse&,
                         const ExpectedResponse&) = default;
};

// The state of reads_are_confirmed.h. A round is a heartbeat context that the
// leader sent while reads were waiting; rounds are numbered from 1.
struct ReadMemory {
  struct Waiting {
    ReadId id;
    // The first round sent after the read started; 0 until it has started.
    size_t first_round = 0;
    // The last round sent in the step in which it started.
    size_t own_round = 0;
    friend bool operator==(const Waiting&, const Waiting&) = default;
  };
  std::vector<Waiting> waiting;  // On a leader, oldest first.
  std::vector<uint64_t> rounds;  // The hashes of their contexts.
  std::vector<size_t> echoed;    // By node id: its newest acknowledged round.
  // Reads that a leader granted before this node had applied their index.
  std::vector<ReadId> granted;
  friend bool operator==(const ReadMemory&, const ReadMemory&) = default;
};

// What was delivered to a node, what it sent and what time passed, as far as
// later steps of it are judged by that. It is no part of the node and is not
// told by it: bookkeeping of the node that goes wrong leaves it as it is. In a
// correct node it follows from what the node knows, so that it makes no more
// states to explore. Empty while the node is down.
struct NodeMemory {
  // An append with entries that a leader sent, and that is not acknowledged.
  struct Sent {
    raft::Index last = 0;  // Of its entries.
    uint64_t bytes = 0;    // Of their payloads.
    friend bool operator==(const Sent&, const Sent&) = default;
  };
  // All of them since its peer began to be sent entries before it answered.
  struct Window {
    raft::NodeId peer = raft::kNone;
    raft::Index acknowledged = 0;
    std::vector<Sent> sent = {};  // In the order in which they were sent.
    friend bool operator==(const Window&, const Window&) = default;
  };
  // Answers that a node owes its leader.
  enum Owed : uint8_t {
    kNothing = 0,
    kAppend = 1,     // For entries or a snapshot.
    kHeartbeat = 2,  // For a heartbeat.
  };

  // Ticks since the last one of: its start, a new term, another role, its last
  // campaign; on a follower, something that its leader said, a vote that it
  // gave; on a leader, the last check of its quorum, the beginning of a
  // transfer. Of others than leaders not more than the election timeout.
  uint64_t timer = 0;
  // It follows who leads its term, and has heard that one.
  bool hears_leader = false;
  // Ticks for which it helps nobody to be elected, for its leader's lease.
  uint64_t promise = 0;
  // Ticks for which it does not campaign, so that one with a longer log can
  // (see longer_logs_get_time.h).
  uint64_t yields = 0;
  // The index of a snapshot that took the place of its log, until the state
  // machine is there; else 0.
  raft::Index accepted = 0;
  // The last term in which its leader told it to campaign; 0: none did.
  raft::Term told = 0;
  uint8_t owes = kNothing;  // Of Owed.
  // On a leader: those (bit n: node n) that answered it or joined since the
  // last check of its quorum, or since it was elected.
  uint64_t heard = 0;
  // On a leader with a limit for them: payload bytes of what it has appended,
  // less those of what was applied since it was elected, be it its own or not.
  uint64_t unapplied = 0;
  // On a leader with limits that are small enough to be met: those of the
  // peers of whom all is known, by id.
  std::vector<Window> windows;

  // The rest is not in the fingerprint, so it adds no states to a model. The
  // model checker keeps it from the first path that reaches the node's state.

  // On a leader: ticks since its heartbeats were last due.
  uint64_t heartbeat_elapsed = 0;
  // For the requests that were delivered since the node was last idle.
  std::vector<ExpectedResponse> expected;
  ReadMemory reads;

  const Window* WindowOf(raft::NodeId peer) const;
  // Without `yields` and `accepted`: in any node these follow from its election
  // timer and its log.
  void AddTo(raft::Fingerprint& fingerprint) const;
  friend bool operator==(const NodeMemory&, const NodeMemory&) = default;
};

// What `window` forgets and learns when `index` is acknowledged, or an append
// whose last entry is `last` is sent.
void Acknowledge(raft::Index index, NodeMemory::Window& window);
void Send(raft::Index last, uint64_t bytes, NodeMemory::Window& window);

}  // namespace invariants
