// Node events: the moments in a node's life at which a fault can be aimed.
#pragma once

#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "harness/action/action.h"
#include "harness/world/world.h"
#include "invariants/view.h"
#include "raft/tracker/tracker.h"

namespace harness {

enum class NodeEvent : uint8_t {
  kTerm,  // The term or the vote has changed.
  kRole,
  kLog,
  kCommit,
  kApply,
  kMembership,
  kSnapshot,   // The first index has changed.
  kWrite,      // A write has begun and is not durable.
  kLongWrite,  // The same, and a crash can keep a part of it.
  kHeartbeat,  // A heartbeat was just delivered.
  kMessage,    // Plus a MessageType: such a message is about to be delivered.
};

constexpr uint64_t EventBit(NodeEvent event) {
  return uint64_t{1} << std::to_underlying(event);
}

// The events of one node at one moment.
struct NodeEvents {
  raft::NodeId node = raft::kNone;
  uint64_t events = 0;  // A set of EventBit.
};

// Returns the events that immediately precede `action`.
NodeEvents EventsBefore(const Action& action);

// Finds the events that each action of one world has caused.
class EventWatch {
 public:
  explicit EventWatch(const Setup& setup) : nodes_(setup.total()) {}

  // REQUIRES: called after each action of the world.
  NodeEvents After(const World& world, const Action& action);

 private:
  struct Seen {
    invariants::NodeView view;
    raft::JointVoters voters;
    size_t unsynced = 0;
  };

  std::vector<Seen> nodes_;
};

}  // namespace harness
