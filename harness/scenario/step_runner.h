// StepRunner: applies and records a scenario's actions, and waits for
// conditions.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/action/apply.h"
#include "harness/action/coarse.h"
#include "harness/scenario/holds.h"
#include "harness/trace/trace.h"

namespace harness::scenario {

template <typename T>
T ValueOf(raft::Result<T> result) {
  if (!result) throw ScenarioFailure(std::string(result.error().Text()));
  return *std::move(result);
}

// Every function throws ScenarioFailure at a violation, or if it cannot
// succeed.
class StepRunner {
 public:
  using Predicate = std::function<bool()>;

  // REQUIRES: `start` has its backend and no actions.
  explicit StepRunner(Trace start);

  const World& world() const { return world_; }
  Holds& holds() { return holds_; }
  // The run so far, without fingerprints.
  Trace trace() const;

  const Member& Known(raft::NodeId id) const;
  const Member& Up(raft::NodeId id) const;
  uint64_t MaskOf(const std::vector<raft::NodeId>& ids) const;
  raft::NodeId Leader();

  // Returns false for a no-op.
  bool Apply(const Action& action);
  const ActionTable& actions() const { return ActionsOf(trace_); }
  // Applies an action that must have an effect, and runs until idle.
  void Do(const Action& action);
  void Timeout(raft::NodeId id);
  // Ticks the nodes of the mask in turns, and runs until idle after each tick.
  void Tick(uint64_t nodes, uint64_t ticks);
  void RunUntilIdle();
  // Stops as soon as `done` holds. `what` completes "waited for". `act`, if
  // any, may apply actions whenever all clocks have had their turn.
  void RunUntil(const std::string& what, const Predicate& done,
                const std::function<void()>& act = nullptr);
  // The same, and then runs until idle.
  void Await(const std::string& what, const Predicate& done,
             const std::function<void()>& act = nullptr);
  Action AwaitCaught(HoldId hold);

  uint64_t AddRequest(std::string_view bytes);
  // Repeats the run with the property.
  void AddProperty(UserProperty property);
  void CheckEnd();

  // Adds the state of the cluster to `why`.
  [[noreturn]] void Fail(const std::string& why) const;

 private:
  void ReportLostSnapshots(raft::NodeId id);
  FairOrder OrderUntil(const Predicate& done);
  void Check(const std::optional<invariants::Violation>& violation) const;

  Trace trace_;
  World world_;
  Applier applier_;
  Holds holds_;
  std::deque<std::string> notes_;  // The backend's latest.
};

}  // namespace harness::scenario
