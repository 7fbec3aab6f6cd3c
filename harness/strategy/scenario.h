// Scenario: a strategy that plans steps such as "write" or "partition", and
// lets the cluster work between them. A subclass plans the steps, and selects
// the moments at which a node is crashed or isolated.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <vector>

#include "harness/action/action.h"
#include "harness/strategy/node_events.h"
#include "harness/strategy/random_walk.h"
#include "harness/strategy/strategy.h"
#include "harness/strategy/traffic.h"
#include "harness/world/random.h"
#include "harness/world/world.h"

namespace harness {

class Scenario : public Strategy {
 public:
  Action Next(const World& world) final;
  void Reseed(Random random) final {
    traffic_.Reseed(Random(random.Next()));
    walk_.Reseed(Random(random.Next()));
    joint_changes_.Reseed(Random(random.Next()));
    random_ = random;
  }

 protected:
  enum class Operation : uint8_t {
    kWrite,
    kRead,
    kChange,
    kCompact,
    kTransfer,
    kHeartbeat,
    kAnything,  // One action of a swarm walk.
    kLag,       // Isolates a follower.
    kHeal,      // Heals all links and restarts all nodes.
    kSplit,     // Separates the leader from a challenger.
    kElect,     // Passes time until the challenger's side has a new leader.
    kRelease,   // Delivers the delayed messages.
    kMark,      // Calls AtMark.
    kTick,      // One tick on every node.
    kAction,    // The step's own action.

    kChangeVoter,  // Adds or removes one voter.
    kEvenVoters,   // The same, if the number of voters is odd.
    // Follows a kElect, and ends it as soon as there is a leader. That leader
    // gets a kChangeVoter, and keeps only a bare majority of the new voters.
    kEarlyChange,
    kSwapSides,  // The old leader becomes the challenger, on its own side.
  };
  enum class Target : uint8_t {
    kNewestLeader,
    kOldLeader,  // The leader at the last kSplit or kSwapSides.
    kAnyNode,
  };
  struct Step {
    Operation operation = Operation::kWrite;
    Target target = Target::kNewestLeader;
    uint64_t attempt = 0;             // Of kElect.
    raft::NodeId node = raft::kNone;  // If set, it replaces `target`.
    Action action = {};               // Of kAction.
  };

  Scenario(const Setup& setup, Random random);

  // Adds at least one step to the empty `steps_`.
  virtual void Plan(const World& world) = 0;
  // Returns true to inject a fault at the node now. May change `steps_`. The
  // node is the challenger of the next kSplit, unless it is the leader.
  virtual bool ShouldFault(const World& world, NodeEvents events) = 0;
  virtual void AtMark() {}

  // A request of a client or an operator, from this run's mix of them.
  Step DrawRequest();
  bool OneIn(uint64_t count) { return random_.Below(count) == 0; }

  Random random_;
  std::deque<Step> steps_;

 private:
  Action Choose(const World& world);
  bool Faults(const World& world, NodeEvents events);
  // Sometimes injects one of the backend's own faults, and then returns true.
  bool MaybeFail(const World& world, raft::NodeId node);
  void Perform(const World& world, const Step& step);
  void Call(const World& world, Verb verb, raft::NodeId node);
  void ChangeMembership(const World& world, raft::NodeId node);
  // Returns the voters that the change would leave.
  uint64_t ChangeVoter(const World& world, raft::NodeId node);
  bool EarlyChangeIsDue(const World& world) const;
  void ChangeEarly(const World& world, raft::NodeId leader);
  void CutOffSide();
  void Heal(const World& world);
  void Split(const World& world);
  void Elect(const World& world, uint64_t attempt);
  void Heartbeat(const World& world, raft::NodeId node);
  void TickAll(const World& world);
  raft::NodeId NodeOf(const World& world, Target target);
  // A random node of `mask`, or of all nodes if `mask` is empty.
  raft::NodeId DrawNode(uint64_t mask);

  uint64_t all_;  // Masks have bit n - 1 for node n.
  Traffic traffic_;
  EventWatch watch_;
  RandomWalk walk_;
  RandomWalk joint_changes_;
  std::vector<Operation> requests_;  // Frequent ones occur more than once.
  uint64_t overlap_one_in_;  // Steps that do not wait for the cluster to rest.

  std::deque<Action> due_;
  std::optional<Action> last_;
  uint64_t work_left_ = 0;  // Actions of `traffic_` before the next step.
  raft::NodeId faulted_ = raft::kNone;  // Since the last kSplit or kHeal.
  uint64_t failing_ = 0;  // The nodes of MaybeFail since the last kHeal.
  raft::NodeId old_leader_ = raft::kNone;
  raft::NodeId challenger_ = raft::kNone;
  uint64_t side_;  // The nodes that the challenger can reach.
};

}  // namespace harness
