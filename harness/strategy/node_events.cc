#include "harness/strategy/node_events.h"

namespace harness {

NodeEvents EventsBefore(const Action& action) {
  if (action.verb != Verb::kDeliver) return {};
  return {.node = action.peer,
          .events = EventBit(NodeEvent::kMessage)
                    << std::to_underlying(action.type)};
}

NodeEvents EventWatch::After(const World& world, const Action& action) {
  const bool delivers = action.verb == Verb::kDeliver;
  NodeEvents found{.node = delivers ? action.peer : action.node};
  if (!world.Knows(found.node)) return {};
  const Member& member = world.member(found.node);
  Seen& seen = nodes_[found.node - 1];
  const invariants::NodeView old = std::exchange(seen.view, member.View());
  if (!member.up()) return {};
  const invariants::NodeView& now = seen.view;
  const auto add = [&found](bool happened, NodeEvent event) {
    if (happened) found.events |= EventBit(event);
  };
  add(now.term != old.term || now.vote != old.vote, NodeEvent::kTerm);
  add(now.role != old.role, NodeEvent::kRole);
  add(now.last_index != old.last_index, NodeEvent::kLog);
  add(now.commit != old.commit, NodeEvent::kCommit);
  add(now.applied != old.applied, NodeEvent::kApply);
  add(now.first_index != old.first_index, NodeEvent::kSnapshot);
  if (seen.voters != member.configuration().voters) {
    seen.voters = member.configuration().voters;
    add(true, NodeEvent::kMembership);
  }
  const size_t unsynced = std::exchange(seen.unsynced, member.unsynced());
  const bool writes = member.CanSync() && seen.unsynced != unsynced;
  add(writes, NodeEvent::kWrite);
  add(writes && seen.unsynced > 1, NodeEvent::kLongWrite);
  add(delivers && action.type == raft::MessageType::kHeartbeat,
      NodeEvent::kHeartbeat);
  // The first look at a node, and a restart, show no change of a running node.
  return old.up ? found : NodeEvents{};
}

}  // namespace harness
