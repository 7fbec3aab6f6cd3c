// Holds: the messages and the work that a scenario keeps waiting.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "harness/action/action.h"
#include "harness/scenario/options.h"
#include "harness/world/world.h"

namespace harness::scenario {

// A hold that is not active throws ScenarioFailure.
class Holds {
 public:
  HoldId Add(const MessageFilter& filter);
  // Throws ScenarioFailure if the I/O mode has no such work.
  HoldId Add(const World& world, raft::NodeId node, NodeWork work);
  void Release(HoldId id);
  void ReleaseAll() { active_.clear(); }

  bool Allows(const Action& action) const;
  // The first action that the hold keeps waiting.
  std::optional<Action> Caught(const World& world, HoldId id) const;
  const std::string& Describe(HoldId id) const { return Find(id).text; }
  // A line for each active hold.
  std::string DescribeAll() const;

 private:
  struct Held {
    Verb verb = Verb::kDeliver;
    MessageFilter filter;  // For work, `from` is the node.
    std::string text;
    bool Matches(const Action& action) const;
  };
  const Held& Find(HoldId id) const;

  std::map<size_t, Held> active_;
  size_t added_ = 0;
};

}  // namespace harness::scenario
