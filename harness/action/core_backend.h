// CoreBackend: what happens on a node that runs this library's core by value.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "harness/action/action.h"
#include "harness/action/host.h"
#include "harness/action/step_observer.h"
#include "harness/world/world.h"
#include "invariants/view.h"

namespace harness {

// Keeps buffers between actions, but no state that affects them.
class CoreBackend : private StepObserver {
 public:
  // As Applier::Apply, for any action but kSettle. With `audits`, see there.
  std::optional<invariants::Violation> Apply(World& world, const Action& action,
                                             bool audits);
  // Checks the outcome of a liveness phase.
  std::optional<invariants::Violation> Judge(World& world,
                                             invariants::Settled& settled,
                                             bool audits);

  // For the interpreter: see NodeActions.
  static bool MayTake(const World& /*world*/, const Action& /*action*/) {
    return true;
  }
  void Deliver(World& world, const Action& action, raft::Message&& message);
  static void Dropped(World& /*world*/, const Action& /*action*/) {}
  static bool HealOwnFaults(World& /*world*/, const Action& /*action*/) {
    return false;
  }
  bool SendCall(World& world, const Action& action, Call& call);
  bool DoOnNode(World& world, const Action& action);

 private:
  std::optional<invariants::Violation> Check(World& world, bool audits) const;
  std::optional<invariants::Violation> ApplyOne(World& world,
                                                const Action& action,
                                                bool audits);
  invariants::Violation Caught(std::string_view text) const;
  bool DoBatch(World& world, const Action& action);
  bool DoTicks(World& world, raft::NodeId node, uint64_t ticks);
  static void NoteIndex(Record& record, const Output::Applied& applied);
  void AnswerCalls(World& world);
  void AnswerCall(World& world, const CallId& id, raft::Index index,
                  const kv::Outcome* outcome);
};

}  // namespace harness
