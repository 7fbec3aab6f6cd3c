// ScriptedCluster: a simulated cluster that follows the steps of a scenario.
// With GoogleTest, use TestCluster (test_cluster.h). docs/scenarios.md is the
// guide.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <source_location>
#include <string>
#include <string_view>
#include <vector>

#include "harness/scenario/options.h"
#include "harness/world/properties.h"

namespace harness {

namespace scenario {
class Requests;
class StepRunner;
}  // namespace scenario

// After each step the nodes run until they are idle, except for what is held.
// Time passes only while a step waits. Every invariant is checked after every
// action. A violation, or a step that cannot happen, stores a trace and throws
// ScenarioFailure. Used by one thread.
class ScriptedCluster {
 public:
  using Where = std::source_location;
  using Ids = std::vector<raft::NodeId>;
  // Called before ScenarioFailure is thrown. It may throw instead.
  using OnFailure = std::function<void(const std::string& text, Where where)>;

  // Traces go to the subdirectory `name` of `options.out`.
  ScriptedCluster(const ClusterOptions& options, const std::string& name,
                  OnFailure on_failure = nullptr,
                  Where where = Where::current());
  ~ScriptedCluster();
  ScriptedCluster(const ScriptedCluster&) = delete;
  ScriptedCluster& operator=(const ScriptedCluster&) = delete;

  // Elections and time.

  // Lets the node time out until it leads a new term. If that takes several
  // attempts, the other nodes' links are cut for a while, and then restored.
  void Elect(raft::NodeId node, Where where = Where::current());
  // One election timeout, whatever its outcome.
  void Timeout(raft::NodeId node, Where where = Where::current());
  // Advances all clocks, or that of one node.
  void Tick(uint64_t ticks, Where where = Where::current());
  void TickNode(raft::NodeId node, uint64_t ticks,
                Where where = Where::current());
  // Asks the leader, and waits until the node leads.
  void TransferTo(raft::NodeId node, Where where = Where::current());

  // Clients. `text` is a workload's command or query; otherwise it names a key,
  // and each write stores a new value. Empty: a draw, or the first key.

  // These wait until the node knows a leader, and then for the response: a
  // workload's result, or the value of the key.
  std::string Write(raft::NodeId node, std::string_view text = {},
                    Where where = Where::current());
  std::string Read(raft::NodeId node, std::string_view text = {},
                   Where where = Where::current());
  // These do not wait.
  RequestId StartWrite(raft::NodeId node, std::string_view text = {},
                       Where where = Where::current());
  RequestId StartRead(raft::NodeId node, std::string_view text = {},
                      Where where = Where::current());
  std::string Await(RequestId request, Where where = Where::current());
  bool IsAnswered(RequestId request, Where where = Where::current());

  // Membership. Each asks the leader, and waits until it has made the change.

  void AddVoter(raft::NodeId node, Where where = Where::current());
  void AddLearner(raft::NodeId node, Where where = Where::current());
  void Remove(raft::NodeId node, Where where = Where::current());
  // Enters a joint membership with these new voters, until LeaveJoint.
  void EnterJoint(const Ids& voters, Where where = Where::current());
  void EnterJoint(const Ids& voters, const Ids& learners,
                  Where where = Where::current());
  void LeaveJoint(Where where = Where::current());
  // Proposes these voters as the only members, and does not wait.
  void StartReconfigure(const Ids& voters, Where where = Where::current());
  void StartReconfigure(const Ids& voters, const Ids& learners,
                        Where where = Where::current());

  // Nodes.

  // A power cut, which loses all unsynced writes.
  void Crash(raft::NodeId node, Where where = Where::current());
  void Restart(raft::NodeId node, Where where = Where::current());
  // These two need raft::Node. The first kills the node and deletes the newest
  // file of its log. The second repairs and starts it, without its data.
  void Damage(raft::NodeId node, Where where = Where::current());
  void Repair(raft::NodeId node, Where where = Where::current());
  // Takes a snapshot, and discards the log before it.
  void Compact(raft::NodeId node, Where where = Where::current());

  // The network. A cut link loses the messages that are sent over it.

  void Isolate(raft::NodeId node, Where where = Where::current());
  // Cuts the links between these nodes and the others.
  void Partition(const Ids& side, Where where = Where::current());
  void Cut(raft::NodeId from, raft::NodeId to, Where where = Where::current());
  // Heals all links. Holds stay.
  void Heal(Where where = Where::current());
  void Heal(raft::NodeId from, raft::NodeId to, Where where = Where::current());

  // Holds.

  // Keeps matching messages in flight, or work in its queue, until Release.
  HoldId Hold(const MessageFilter& filter, Where where = Where::current());
  HoldId Hold(raft::NodeId node, NodeWork work, Where where = Where::current());
  void Release(HoldId hold, Where where = Where::current());
  // Waits until the hold has caught something.
  void RunUntil(HoldId hold, Where where = Where::current());
  // These wait likewise, and take the oldest message of the first link. The
  // hold stays.
  void Deliver(HoldId hold, Where where = Where::current());
  void Drop(HoldId hold, Where where = Where::current());
  void Duplicate(HoldId hold, Where where = Where::current());

  // Conditions.

  // Stops at the first action after which the condition holds.
  void RunUntil(const std::string& what, const Condition& condition,
                Where where = Where::current());
  // A property covers the whole run, including the earlier steps.
  void Always(const std::string& name, const Condition& condition,
              Where where = Where::current());
  void Sometimes(const std::string& name, const Condition& condition,
                 Where where = Where::current());
  // Runs the liveness phase, which ends all holds and all other faults. These
  // faults last even if they leave no quorum, so that the step fails.
  void ExpectRecovery(const LastingFaults& faults = {},
                      Where where = Where::current());
  MemberStatus Status(raft::NodeId node, Where where = Where::current());
  // Waits for a leader, and returns that of the highest term.
  raft::NodeId Leader(Where where = Where::current());

  // Applies one action, written as `replay --verbose` prints it, and nothing
  // else. If it is not applicable, reports that and returns false.
  bool Try(std::string_view action, Where where = Where::current());
  // Runs the checks of a run's end, such as linearizability, unless a step has
  // failed.
  void CheckHistory(Where where = Where::current());

  // Searches from the current state without its holds, at random or
  // exhaustively. The cluster stays as it is. An undecided search is an error.
  [[nodiscard]] SimulationResult Fuzz(const FuzzOptions& options = {}) const;
  [[nodiscard]] SimulationResult Explore(const ExploreBounds& bounds) const;

 private:
  template <typename Body>
  auto Step(Where where, const Body& body);
  std::string StoreTrace() const;

  const ClusterOptions options_;
  const std::string directory_;
  const OnFailure on_failure_;
  std::unique_ptr<scenario::StepRunner> runner_;
  std::unique_ptr<scenario::Requests> requests_;
  bool failed_ = false;
};

}  // namespace harness
