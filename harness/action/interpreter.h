// The interpreter: carries out network and client actions, and passes all that
// happens on a node to a backend.
#pragma once

#include <concepts>
#include <cstdint>
#include <optional>
#include <utility>

#include "harness/action/action.h"
#include "harness/action/host.h"
#include "harness/world/clients.h"
#include "harness/world/world.h"
#include "raft/types.h"

namespace harness {

// A concept instead of a base class, because the core's calls must be inlined.
// A function that returns bool returns false for a no-op.
template <typename B>
concept NodeActions = requires(B& backend, World& world, const Action& action,
                               raft::Message message, Call& call) {
  // False if the message of a kDeliver or kDrop must wait for an earlier one.
  { backend.MayTake(world, action) } -> std::same_as<bool>;
  backend.Deliver(world, action, std::move(message));  // The receiver is up.
  backend.Dropped(world, action);
  // Follows the healing of all links by a kMend.
  { backend.HealOwnFaults(world, action) } -> std::same_as<bool>;
  // Sends a client's open call to `action.node`, which is up.
  { backend.SendCall(world, action, call) } -> std::same_as<bool>;
  // Any other action. `action.node` exists.
  { backend.DoOnNode(world, action) } -> std::same_as<bool>;
};

// Adds a call that a client has just begun to the history.
void RecordCall(World& world, uint64_t client, const Call& call);

namespace interpreter {

bool ChangeLinks(World& world, const Action& action, bool loopback);
// Returns the call that the action sends, or null for a no-op.
Call* CallToSend(World& world, const Action& action, bool long_values);
bool Abandon(World& world, uint64_t client);

template <NodeActions B>
bool TakeMessage(World& world, const Action& action, B& backend) {
  if (!backend.MayTake(world, action)) return false;
  std::optional<raft::Message> message = world.network.Take(action.message());
  if (!message) return false;
  if (action.verb == Verb::kDrop) {
    backend.Dropped(world, action);
  } else if (world.member(action.peer).up()) {
    backend.Deliver(world, action, std::move(*message));
  }
  return true;
}

}  // namespace interpreter

// Carries out any action but kSettle. Returns false for a no-op.
template <NodeActions B>
bool Interpret(World& world, const Action& action, B& backend) {
  switch (action.verb) {
    case Verb::kDeliver:
    case Verb::kDrop:
      return interpreter::TakeMessage(world, action, backend);
    case Verb::kDuplicate:
      return world.can(Capability::kDuplicate) &&
             world.network.Duplicate(action.message());
    case Verb::kCut:
    case Verb::kHeal:
    case Verb::kIsolate:
    case Verb::kPartition:
      return interpreter::ChangeLinks(world, action,
                                      world.can(Capability::kLoopback));
    case Verb::kMend: {
      const bool was_cut = world.network.HealAll();
      return backend.HealOwnFaults(world, action) || was_cut;
    }
    case Verb::kAbandon:
      return interpreter::Abandon(world, action.client);
    case Verb::kPropose:
    case Verb::kRetry:
    case Verb::kRead: {
      Call* const call = interpreter::CallToSend(
          world, action, world.can(Capability::kLongValues));
      return call != nullptr && backend.SendCall(world, action, *call);
    }
    default:
      return world.Knows(action.node) && backend.DoOnNode(world, action);
  }
}

}  // namespace harness
