#include "harness/action/interpreter.h"

#include "harness/world/network.h"

namespace harness {

void RecordCall(World& world, uint64_t client, const Call& call) {
  HistoryEvent& event = world.record.history.emplace_back();
  event.client = client;
  event.sequence = call.command.sequence;
  event.is_read = call.is_read;
  event.command = call.command;
  event.called_at = world.record.actions;
}

namespace interpreter {

bool ChangeLinks(World& world, const Action& action, bool loopback) {
  Network& network = world.network;
  if (action.verb == Verb::kPartition) {
    // The mask is the side of node 1, so each partition has one name.
    return (action.option & 1) != 0 &&
           action.option >> world.setup().total() == 0 &&
           network.Partition(action.option);
  }
  if (!world.Knows(action.node)) return false;
  if (action.verb == Verb::kIsolate) {
    return network.Partition(uint64_t{1} << (action.node - 1));
  }
  const bool cut = action.verb == Verb::kCut;
  if (!world.Knows(action.peer) || (loopback && action.node == action.peer) ||
      network.IsCut(action.node, action.peer) == cut) {
    return false;
  }
  if (cut) {
    network.Cut(action.node, action.peer);
  } else {
    network.Heal(action.node, action.peer);
  }
  return true;
}

Call* CallToSend(World& world, const Action& action, bool long_values) {
  Clients& clients = world.clients;
  if (!clients.Knows(action.client) || !world.Knows(action.node) ||
      !world.member(action.node).up()) {
    return nullptr;
  }
  Call* const open = clients.OpenCall(action.client);
  if (action.verb == Verb::kRetry) return open;
  if (open != nullptr) return nullptr;
  const auto kind = static_cast<kv::Command::Kind>(action.option % 3);
  const bool is_long = long_values && action.option == kLongPut;
  RecordCall(world, action.client,
             action.verb == Verb::kRead
                 ? clients.Read(action.client, action.key)
                 : clients.Write(action.client, kind, action.key, is_long));
  return clients.OpenCall(action.client);
}

bool Abandon(World& world, uint64_t client) {
  if (world.clients.OpenCall(client) == nullptr) return false;
  world.clients.Abandon(client);
  return true;
}

}  // namespace interpreter
}  // namespace harness
