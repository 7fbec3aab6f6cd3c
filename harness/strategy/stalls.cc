#include "harness/strategy/stalls.h"

#include <array>

#include "harness/action/action.h"
#include "harness/action/named/node_faults.h"
#include "harness/strategy/node_masks.h"

namespace harness {

// A stall is planned once the cluster is healthy, when the leader is known.
void Stalls::Plan(const World& world) {
  healed_ = !healed_;
  if (healed_) {
    PlanRecovery();
  } else {
    PlanStall(world);
  }
}

void Stalls::PlanRecovery() {
  steps_ = {{Operation::kRelease},
            {Operation::kHeal},
            {Operation::kHeartbeat},
            {Operation::kElect}};
}

void Stalls::PlanIsolation(raft::NodeId node) {
  steps_.push_back({.operation = Operation::kAction,
                    .action = {.verb = Verb::kIsolate, .node = node}});
}

void Stalls::PlanStall(const World& world) {
  constexpr std::array kKinds = {NodeFault::kPause, NodeFault::kSlowApply,
                                 NodeFault::kSlowAppend,
                                 NodeFault::kSlowSnapshots};
  constexpr uint64_t kLongStalls = 3;
  const NodeFault kind = world.setup().lease_reads != 0 && OneIn(2)
                             ? NodeFault::kPause
                             : kKinds.at(random_.Below(kKinds.size()));
  const uint64_t parameter =
      kNodeFaultParameters - 1 - random_.Below(kLongStalls);
  raft::NodeId node = NewestLeader(world);
  if (node == raft::kNone || (kind != NodeFault::kPause && OneIn(2))) {
    node = 1 + random_.Below(world.setup().nodes);
  }
  // A follower that lags makes the leader read old entries or its snapshot.
  if (OneIn(3)) steps_.push_back({Operation::kLag});
  for (uint64_t i = random_.Below(4); i > 0; --i) {
    steps_.push_back({Operation::kWrite});
  }
  if (kind == NodeFault::kPause && OneIn(2)) PlanIsolation(node);
  steps_.push_back({.operation = Operation::kAction,
                    .action = {.verb = Verb::kFail,
                               .node = node,
                               .option = FailOption(kind, parameter)}});
  PlanLoad(node, kStallTicks.at(parameter));
}

// Swarm testing: each stall has its own rate of each kind of step.
void Stalls::PlanLoad(raft::NodeId stalled, uint64_t ticks) {
  const auto rate = [this] { return uint64_t{1} << (2 * random_.Below(3)); };
  const uint64_t own_read_one_in = rate();
  const uint64_t any_read_one_in = 2 * rate();
  const uint64_t write_one_in = rate();
  // Each of these may lie after the stall, and then does not happen.
  const uint64_t isolation_tick = OneIn(2) ? random_.Below(ticks / 2) : ticks;
  const uint64_t election_tick = random_.Below(3 * ticks);
  const uint64_t heal_tick = (ticks / 2) + random_.Below(ticks);
  for (uint64_t tick = 0; tick < ticks; ++tick) {
    if (tick == isolation_tick) PlanIsolation(stalled);
    if (tick == heal_tick) steps_.push_back({Operation::kHeal});
    if (tick == election_tick) {
      steps_.insert(steps_.end(), {{Operation::kSplit},
                                   {Operation::kWrite, Target::kOldLeader},
                                   {Operation::kElect}});
    }
    if (OneIn(own_read_one_in)) {
      steps_.push_back({.operation = Operation::kRead, .node = stalled});
    }
    if (OneIn(any_read_one_in)) {
      steps_.push_back({Operation::kRead, Target::kAnyNode});
    }
    if (OneIn(write_one_in)) {
      steps_.push_back(OneIn(4) ? DrawRequest() : Step{Operation::kWrite});
    }
    steps_.push_back({Operation::kTick});
  }
}

}  // namespace harness
