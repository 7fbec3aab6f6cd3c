#include "harness/strategy/catch_ups.h"

#include <utility>

#include "harness/strategy/node_masks.h"
#include "invariants/view.h"

namespace harness {

// Swarm testing: a run has few kinds of fault, because one kind often repairs
// what another has broken.
CatchUpScenario::CatchUpScenario(const Setup& setup, Random random)
    : Stalls(setup, random) {
  constexpr uint64_t kKinds =
      std::to_underlying(TransferFault::kRottedSnapshot) + 1;
  for (uint64_t i = 1 + random_.Below(3); i > 0; --i) {
    faults_.push_back(static_cast<TransferFault>(random_.Below(kKinds)));
  }
}

void CatchUpScenario::Plan(const World& world) {
  constexpr uint64_t kMissesMax = 2;
  while (steps_.empty()) {
    switch (phase_) {
      case Phase::kRestore:
        aim_.reset();
        if (misses_ == kMissesMax) return Stalls::Plan(world);
        PlanRecovery();
        phase_ = Phase::kIsolate;
        break;
      case Phase::kIsolate:
        PlanLag(world);
        break;
      case Phase::kWrite:
        PlanWrite(world);
        break;
      case Phase::kCatchUp:
        PlanCatchUp(world);
        break;
    }
  }
}

void CatchUpScenario::PlanLag(const World& world) {
  constexpr uint64_t kWritesMax = 10;
  phase_ = Phase::kRestore;
  leader_ = NewestLeader(world);
  if (leader_ == raft::kNone) return;
  std::vector<invariants::PeerView> peers;
  world.member(leader_).Peers(peers);
  std::erase_if(peers, [this](const auto& peer) { return peer.id == leader_; });
  if (peers.empty()) {
    ++misses_;
    return;
  }
  follower_ = peers[random_.Below(peers.size())].id;
  PlanIsolation(follower_);
  if (OneIn(4)) steps_.push_back(DrawRequest());
  phase_ = Phase::kWrite;
  plans_left_ = kWritesMax;
}

// Writes until the leader has dropped an entry that the follower needs.
void CatchUpScenario::PlanWrite(const World& world) {
  missing_ = world.member(follower_).View().last_index + 1;
  const bool dropped = world.member(leader_).View().first_index > missing_;
  if (!dropped && plans_left_-- > 0) {
    steps_.push_back({Operation::kWrite});
    return;
  }
  misses_ = dropped ? 0 : misses_ + 1;
  if (dropped) {
    aim_ = DrawAim();
  } else if (OneIn(2)) {
    Inject(leader_, NodeFault::kUnreadableSegment);
  }
  // Long enough for a transfer to time out and begin again.
  constexpr uint64_t kTimeouts = 5;
  const Setup& setup = world.setup();
  plans_left_ = kTimeouts * setup.election_tick / setup.heartbeat_tick;
  phase_ = Phase::kCatchUp;
}

void CatchUpScenario::PlanCatchUp(const World& world) {
  if (world.member(follower_).View().last_index >= missing_ ||
      world.member(leader_).View().last_index + 1 == missing_ ||
      plans_left_-- == 0) {
    phase_ = Phase::kRestore;
    return;
  }
  steps_ = {{Operation::kHeal}, {Operation::kElect}, {Operation::kHeartbeat}};
  if (OneIn(4)) steps_.push_back({Operation::kRelease});
}

CatchUpScenario::Aim CatchUpScenario::DrawAim() {
  using enum TransferFault;
  constexpr uint64_t kMoments = std::to_underlying(Moment::kAccepted) + 1;
  Aim aim = {.fault = faults_[random_.Below(faults_.size())]};
  aim.moment = static_cast<Moment>(random_.Below(kMoments));
  aim.node = OneIn(3) ? leader_ : follower_;
  aim.delay = OneIn(3) ? 0 : random_.Below(6);
  if (aim.fault == kLostMessage || aim.fault == kDamagedChunk ||
      aim.fault == kFalseLoss) {
    aim.moment = OneIn(2) ? Moment::kChunk : Moment::kReply;
    aim.delay = 0;
  } else if (aim.fault == kNewerSnapshot || aim.fault == kUnreadableSnapshot ||
             aim.fault == kRottedSnapshot) {
    if (OneIn(2)) aim.moment = Moment::kBegun;
    aim.delay = 0;
  }
  if (aim.moment == Moment::kChunk || aim.moment == Moment::kReply) {
    aim.skipped = random_.Below(OneIn(8) ? 20 : 3);
  }
  return aim;
}

bool CatchUpScenario::IsAt(Moment moment, const World& world,
                           const Action& next) const {
  const bool delivers = next.verb == Verb::kDeliver;
  switch (moment) {
    case Moment::kBegun:
      return world.member(leader_).AwaitsSnapshot(follower_);
    case Moment::kChunk:
      return delivers && next.peer == follower_ &&
             next.type == raft::MessageType::kSnap;
    case Moment::kReply:
      return delivers && next.node == follower_ &&
             next.type == raft::MessageType::kSnapStatus;
    case Moment::kAccepted:
      return world.member(follower_).View().commit >= missing_;
  }
  return false;
}

// Counts `next` towards the aim.
bool CatchUpScenario::IsDue(Aim& aim, const World& world,
                            const Action& next) const {
  if (!aim.reached && (!IsAt(aim.moment, world, next) || aim.skipped-- > 0)) {
    return false;
  }
  aim.reached = true;
  if (aim.delay == 0) return true;
  const bool delivers = next.verb == Verb::kDeliver;
  if ((delivers ? next.peer : next.node) == aim.node) --aim.delay;
  return false;
}

void CatchUpScenario::Inject(raft::NodeId node, NodeFault fault) {
  inserted_.push_back(
      {.verb = Verb::kFail,
       .node = node,
       .option = FailOption(fault, random_.Below(kNodeFaultParameters))});
}

// The transfer waits for one end's disk while the leader writes on.
void CatchUpScenario::ReplaceSnapshot() {
  Inject(OneIn(3) ? follower_ : leader_, NodeFault::kSlowReads);
  if (OneIn(4)) {
    inserted_.push_back({.verb = Verb::kIsolate, .node = follower_});
  }
  steps_.insert(steps_.begin(), 2 + random_.Below(6), {Operation::kWrite});
}

void CatchUpScenario::Strike(const Aim& aim, const World& world, Action next) {
  const raft::NodeId node = aim.node;
  switch (aim.fault) {
    case TransferFault::kProcessEnds:
      if (OneIn(3)) {
        Inject(node, NodeFault::kStop);
      } else {
        inserted_.push_back({.verb = Verb::kKill, .node = node});
      }
      inserted_.push_back({.verb = Verb::kRestart, .node = node});
      break;
    case TransferFault::kPowerCut:
      inserted_.push_back(
          {.verb = Verb::kCrash,
           .node = node,
           .option = random_.Below(world.member(node).crash_options())});
      inserted_.push_back({.verb = Verb::kRestart, .node = node});
      break;
    case TransferFault::kDiskFault:
      Inject(node, OneIn(2) ? NodeFault::kPowerCut : NodeFault::kDiskError);
      break;
    case TransferFault::kNewLeader:
      // Either one holds up the transfer until the election.
      if (OneIn(2)) {
        inserted_.push_back({.verb = Verb::kIsolate, .node = leader_});
      } else {
        Inject(node, NodeFault::kSlowReads);
      }
      steps_ = {{Operation::kSplit}, {Operation::kElect}};
      break;
    case TransferFault::kLostMessage:
      next.verb = Verb::kDrop;
      break;
    case TransferFault::kNewerSnapshot:
      ReplaceSnapshot();
      break;
    case TransferFault::kDamagedChunk:
      Inject(follower_, NodeFault::kDamagedChunk);
      break;
    case TransferFault::kFalseLoss:
      Inject(leader_, NodeFault::kFalseLoss);
      if (OneIn(2)) Inject(leader_, NodeFault::kSlowReads);
      break;
    case TransferFault::kSlowFollower:
      Inject(follower_,
             OneIn(2) ? NodeFault::kSlowAppend : NodeFault::kSlowApply);
      steps_.insert(steps_.begin(), 1 + random_.Below(3), {Operation::kWrite});
      break;
    case TransferFault::kUnreadableSnapshot:
      Inject(leader_, OneIn(2) ? NodeFault::kUnreadableSnapshot
                               : NodeFault::kMissingSnapshot);
      break;
    case TransferFault::kRottedSnapshot:
      Inject(leader_, NodeFault::kRottedSnapshot);
      break;
  }
  inserted_.push_back(next);
}

Action CatchUpScenario::NextWithFaults(const World& world) {
  if (inserted_.empty()) {
    const Action next = Next(world);
    if (!aim_ || !IsDue(*aim_, world, next)) return next;
    Strike(*aim_, world, next);
    aim_ = OneIn(4) ? std::optional(DrawAim()) : std::nullopt;
  }
  const Action action = inserted_.front();
  inserted_.pop_front();
  return action;
}

}  // namespace harness
