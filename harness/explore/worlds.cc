#include "harness/explore/worlds.h"

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "harness/explore/start/start.h"
#include "raft/base/check.h"

namespace harness {

World FirstWorld(const Model& model) {
  return model.start ? model.start->world : World(model.setup);
}

World WorldWithoutNetwork(const Model& model, const Parts& parts,
                          const State& state) {
  std::vector<std::shared_ptr<Member>> members;
  for (raft::NodeId id = 1; id <= state.nodes(); ++id) {
    members.push_back(parts.replicas[state.replica(id)].member);
  }
  World world(model.setup, std::move(members));
  const RestPart& rest = parts.rests[state.rest()];
  world.ghost = parts.ghosts[state.ghost()];
  world.clients = rest.clients;
  world.Put(rest.counts);
  world.host = rest.host;
  world.filter = rest.filter;
  if (model.start) {
    world.capabilities = model.start->world.capabilities;
    world.properties = model.start->world.properties;
  }
  world.record.history = rest.history;
  return world;
}

void FillNetwork(const Parts& parts, const State& state, Network& network) {
  for (const PartId id : state.messages()) {
    const MessagePart& part = parts.messages[id];
    const auto send = [&](const raft::Message& message) {
      const bool fits = network.Send(part.sender, raft::Message(message));
      RAFT_CHECK(fits, "a link holds more messages than it can");
    };
    send(part.message);
    std::ranges::for_each(part.behind, send);
  }
  const uint64_t cut = parts.rests[state.rest()].cut;
  for (raft::NodeId from = 1; from <= state.nodes(); ++from) {
    for (raft::NodeId to = 1; to <= state.nodes(); ++to) {
      if ((cut & LinkBit(from, to)) != 0) network.Cut(from, to);
    }
  }
}

Added AddNode(const World& world, raft::NodeId id, Parts& parts) {
  if (world.can(Capability::kValues)) return parts.Add(world.Share(id));
  return parts.Add(world.member(id), world.capabilities);
}

RestPart RestOf(const World& world, uint64_t cut) {
  RestPart rest = {world.clients, world.counts(), cut, world.filter,
                   world.host};
  if (world.setup().max_skew == 0) std::ranges::fill(rest.counts.ticks, 0);
  if (!world.can(Capability::kValues)) rest.history = world.record.history;
  return rest;
}

uint64_t AssignNodes(const World& world, Parts& parts, State& state) {
  while (!state.messages().empty()) state.Take(state.messages().back());
  const bool ordered = world.can(Capability::kConnections);
  uint64_t cut = 0;
  for (raft::NodeId from = 1; from <= state.nodes(); ++from) {
    state.set_replica(from, AddNode(world, from, parts).first);
    for (raft::NodeId to = 1; to <= state.nodes(); ++to) {
      if (world.network.IsCut(from, to)) cut |= LinkBit(from, to);
      const auto link = world.network.On(from, to);
      if (ordered && !link.empty()) {
        state.Put(parts.Add(from, link.front(), link.subspan(1)).first);
        continue;
      }
      for (const raft::Message& message : link) {
        state.Put(parts.Add(from, message).first);
      }
    }
  }
  return cut;
}

void AssignWorld(const World& world, Parts& parts, State& state) {
  const uint64_t cut = AssignNodes(world, parts, state);
  state.set_ghost(parts.Add(world.ghost).first);
  state.set_rest(parts.Add(RestOf(world, cut)).first);
}

}  // namespace harness
