// Apply: makes an action happen to a world, and checks what it did.
#pragma once

#include <atomic>
#include <functional>
#include <optional>
#include <vector>

#include "harness/action/action.h"
#include "harness/action/core_backend.h"
#include "harness/action/liveness/core.h"
#include "harness/world/world.h"
#include "invariants/view.h"

namespace harness {

// Keeps memory from action to action; it has no state that matters. One per
// thread.
class Applier final : public Doer {
 public:
  // Makes `action` happen. Total: an action that makes no sense now is counted
  // as a no-op and changes nothing. Returns the invariant that fell, if one
  // did; the world may then be looked at, and not be used further. Whatever is
  // thrown meanwhile, to those who observe too, is a fall of no_panic: who
  // threw it has nothing to show then.
  std::optional<invariants::Violation> Apply(World& world,
                                             const Action& action) override;

  // If set, called after each of the actions that a kSettle is made of.
  std::function<void(const World&, const Action&)> watch_settle;
  // The same for each part of a coarse action (coarse.h).
  std::function<void(const World&, const Action&)> watch_part;
  // If set, a kSettle ends where it is once this is true, and demands nothing.
  const std::atomic<bool>* interrupted = nullptr;
  // If set, every invariant is asked in every step (see invariants::Audit), and
  // what replicas keep for speed is compared with where it comes from.
  bool audits = false;

 private:
  std::optional<invariants::Violation> ApplyPlain(World& world,
                                                  const Action& action);
  std::optional<invariants::Violation> ApplyCoarse(World& world,
                                                   const Action& action);
  std::optional<invariants::Violation> ApplyWithProperties(
      World& world, const Action& action);
  std::optional<invariants::Violation> ApplySettle(World& world,
                                                   const Action& action);

  CoreBackend core_;
};

// Runs the backend's own checks at the end of a run.
std::optional<invariants::Violation> FinishRun(World& world);

// Appends to `actions` those that would not be a no-op, each once, in an order
// that depends on the world alone. What is left out would only repeat: a crash
// keeps every number of operations that makes a difference, and a client asks
// every node. Strategies that walk at random need no list.
void Enabled(const World& world, std::vector<Action>& actions);

}  // namespace harness
