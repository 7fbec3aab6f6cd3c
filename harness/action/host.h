// Host: applies actions to a world whose members are a subject's nodes.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "harness/action/action.h"
#include "harness/action/rounds.h"
#include "harness/world/world.h"
#include "invariants/view.h"
#include "raft/types.h"

namespace harness {

// The integer by which a subject knows a client's operation.
constexpr uint64_t CommandNumber(uint64_t client, uint64_t sequence) {
  return sequence * 100 + client;
}

// Holds the state that belongs to no single node. Copies of a world share their
// host until one of them applies an action. harness/subject/ implements it.
class Host {
 public:
  virtual ~Host() = default;
  virtual std::shared_ptr<Host> Clone() const = 0;

  // As Applier::Apply. REQUIRES: this is the host of `world` and of no other.
  virtual std::optional<invariants::Violation> Apply(
      World& world, const Action& action, const SettleWatch& watch) = 0;
  // Runs the subject's own checks at the end of a run. REQUIRES: the same.
  virtual std::optional<invariants::Violation> Finish(World& world) = 0;

  // Adapts a strategy's choice to the subject. On a connection, for example,
  // only the oldest message can be delivered.
  virtual void Fit(const World& world, Action& action) const = 0;

  // False if the user ignores the invariant. It may also be a signature.
  virtual bool Checks(std::string_view invariant) const = 0;
  // The commands that a node has applied, in order.
  virtual std::span<const uint64_t> ListOf(const World& world,
                                           raft::NodeId id) const = 0;
  // The messages that the last action sent over a cut or full link.
  virtual std::span<const raft::Message> lost() const = 0;
  // What the subject noted about the last action, a sentence each.
  virtual std::span<const std::string> notes() const = 0;
};

// Returns the host of `world`, made private to it. REQUIRES: it has one.
inline Host& TouchHost(World& world) {
  std::shared_ptr<Host>& host = world.host;
  if (host.use_count() > 1) host = host->Clone();
  return *host;
}

}  // namespace harness
