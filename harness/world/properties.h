// Users' properties of a simulated cluster. See docs/scenarios.md.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "raft/types.h"

namespace raft {
class StateMachine;
}

namespace harness {

// One node after an action. A node that is down has only its id.
struct MemberStatus {
  raft::NodeId id = raft::kNone;
  bool up = false;
  raft::Role role = raft::Role::kFollower;
  raft::Term term = 0;
  raft::NodeId leader = raft::kNone;
  raft::Index commit = 0;
  raft::Index applied = 0;
  raft::Index first_index = 1;  // Earlier entries are compacted.
  raft::Index last_index = 0;
  raft::ConfState membership = {};

  // These two are valid until the next action, and must not change the state.
  // The state machine of a raft::Node that is up; otherwise null.
  raft::StateMachine* machine = nullptr;
  // Returns a workload's response to a query, or else the value of a key. The
  // result is empty while the node is down.
  std::function<std::string(std::string_view)> query = nullptr;
};

// All nodes in the order of their ids, from 1.
using ClusterStatus = std::vector<MemberStatus>;
// Must depend only on its argument. An exception is a violation.
using Condition = std::function<bool(const ClusterStatus&)>;

struct UserProperty {
  std::string name;
  Condition holds;
  bool always = true;
};

// An invariant: it must hold after every action.
inline UserProperty Always(std::string name, Condition holds) {
  return {std::move(name), std::move(holds), true};
}

// A coverage goal: it should hold after some action of some run.
inline UserProperty Sometimes(std::string name, Condition holds) {
  return {std::move(name), std::move(holds), false};
}

}  // namespace harness
