#include "harness/strategy/repairs.h"

#include "harness/action/host.h"
#include "harness/action/named/node_faults.h"
#include "harness/strategy/node_masks.h"

namespace harness {

void RepairScenario::Plan(const World& world) {
  constexpr uint64_t kRecoveriesMax = 8;
  const bool is_healthy = NewestLeader(world) != raft::kNone &&
                          !world.member(damaged_).AwaitsRefill();
  if (++recoveries_ > (is_healthy ? 1 : kRecoveriesMax))
    return PlanDamage(world);
  PlanRecovery();
  steps_.insert(steps_.end(), {{Operation::kHeartbeat}, DrawRequest()});
}

// With a lagging member, the damaged one may have had the second copy of a
// write.
void RepairScenario::PlanDamage(const World& world) {
  recoveries_ = 0;
  damaged_ = 1 + random_.Below(world.setup().nodes);
  interrupts_ = !OneIn(3);
  if (OneIn(2)) steps_.push_back({Operation::kLag});
  steps_.push_back({Operation::kWrite});
  const NodeFault fault =
      OneIn(2) ? NodeFault::kCutFile : NodeFault::kZeroedRange;
  PlanAction(
      {.verb = Verb::kFail,
       .node = damaged_,
       .option = FailOption(fault, random_.Below(kNodeFaultParameters))});
  PlanAction({.verb = Verb::kRestart, .node = damaged_});
  if (OneIn(3))
    steps_.insert(steps_.end(), {{Operation::kSplit}, {Operation::kElect}});
}

Action RepairScenario::NextWithFaults(const World& world) {
  const Member& member = world.member(damaged_);
  if (!interrupts_ || !member.up() || !member.AwaitsRefill() ||
      member.View().commit < world.setup().nodes ||
      member.LastEntry().term == member.View().term)
    return Next(world);
  interrupts_ = false;
  steps_.clear();
  if (OneIn(2)) {
    PlanAction({.verb = Verb::kFail,
                .node = damaged_,
                .option = FailOption(NodeFault::kStop, 0)});
    PlanAction({.verb = Verb::kRestart, .node = damaged_});
  }
  PlanAction({.verb = Verb::kTimeout, .node = damaged_});
  return {.verb = Verb::kIsolate, .node = damaged_};
}

Action Repairs::Next(const World& world) {
  if (!applies_)
    applies_ =
        (HostOf(world).mechanisms(world) & invariants::has::kRepair) != 0;
  return *applies_ ? scenario_.NextWithFaults(world) : other_->Next(world);
}

}  // namespace harness
