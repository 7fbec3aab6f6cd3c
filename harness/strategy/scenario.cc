#include "harness/strategy/scenario.h"

#include <algorithm>
#include <bit>
#include <utility>

#include "harness/action/host.h"
#include "harness/strategy/node_masks.h"

namespace harness {
namespace {

// Bounds the work between two steps, in case the cluster never rests.
constexpr uint64_t kWorkPerNodeMax = 40;
constexpr uint64_t kElectionAttempts = 3;

Weights JointChangeWeights() {
  Weights weights{};
  weights[std::to_underlying(Verb::kReconfigure)] = 2;
  weights[std::to_underlying(Verb::kLeave)] = 1;
  return weights;
}

Traffic DrawTraffic(const Setup& setup, Random& random) {
  const MessageFaults faults = DrawMessageFaults(random);
  return {setup, faults, Random(random.Next())};
}

RandomWalk DrawSwarmWalk(const Setup& setup, Random& random) {
  const Weights weights = WithoutFlow(DrawWeights(setup, random));
  return {weights, Random(random.Next())};
}

}  // namespace

Scenario::Scenario(const Setup& setup, Random random)
    : random_(random),
      all_((uint64_t{1} << setup.total()) - 1),
      traffic_(DrawTraffic(setup, random_)),
      watch_(setup),
      walk_(DrawSwarmWalk(setup, random_)),
      joint_changes_(JointChangeWeights(), Random(random_.Next())),
      overlap_one_in_(uint64_t{2} << random_.Below(4)),
      side_(all_) {
  // Swarm testing: a run omits some requests and concentrates on others.
  for (const Operation request :
       {Operation::kWrite, Operation::kRead, Operation::kChange,
        Operation::kCompact, Operation::kTransfer, Operation::kHeartbeat,
        Operation::kAnything}) {
    const uint64_t weight = uint64_t{1} << (2 * random_.Below(3));
    if (OneIn(2)) requests_.insert(requests_.end(), weight, request);
  }
  requests_.push_back(Operation::kWrite);
}

Scenario::Step Scenario::DrawRequest() {
  const Operation operation = requests_[random_.Below(requests_.size())];
  const bool local =
      operation == Operation::kRead || operation == Operation::kCompact;
  return {operation,
          OneIn(local ? 2 : 8) ? Target::kAnyNode : Target::kNewestLeader};
}

raft::NodeId Scenario::DrawNode(uint64_t mask) {
  return DrawFromMask(mask == 0 ? all_ : mask, random_);
}

raft::NodeId Scenario::NodeOf(const World& world, Target target) {
  raft::NodeId node = raft::kNone;
  if (target == Target::kNewestLeader) node = NewestLeader(world);
  if (target == Target::kOldLeader) node = old_leader_;
  return node == raft::kNone ? DrawNode(all_) : node;
}

Action Scenario::Next(const World& world) {
  if (last_) Faults(world, watch_.After(world, *last_));
  return last_.emplace(Choose(world));
}

Action Scenario::Choose(const World& world) {
  while (due_.empty()) {
    if (work_left_ > 0 && !EarlyChangeIsDue(world)) {
      --work_left_;
      if (const auto action = traffic_.Next(world)) {
        if (!Faults(world, EventsBefore(*action))) return *action;
        // The message is the first to reach the node after the fault.
        if (work_left_ > 0) due_.push_back(*action);
        continue;
      }
    }
    if (steps_.empty()) Plan(world);
    const Step step = steps_.front();
    steps_.pop_front();
    work_left_ = kWorkPerNodeMax * world.setup().total();
    Perform(world, step);
  }
  const Action action = due_.front();
  due_.pop_front();
  return action;
}

bool Scenario::Faults(const World& world, NodeEvents events) {
  if (events.events == 0 || !ShouldFault(world, events)) return false;
  const raft::NodeId node = faulted_ = events.node;
  const Member& member = world.member(node);
  if (MaybeFail(world, node)) return true;
  const bool crashes = member.CanSync() ? !OneIn(8) : OneIn(2);
  const bool splits_next =
      !steps_.empty() && steps_.front().operation == Operation::kSplit;
  // Isolation keeps the leader from repairing the node before the partition.
  if (!crashes || splits_next || OneIn(2)) {
    due_.push_front({.verb = Verb::kIsolate, .node = node});
  }
  if (crashes) {
    // A write most often lacks only its last record.
    const uint64_t options = member.crash_options();
    const uint64_t kept =
        options > 2 && OneIn(2) ? options - 2 : random_.Below(options);
    due_.push_front({.verb = Verb::kRestart, .node = node});
    due_.push_front({.verb = Verb::kCrash, .node = node, .option = kept});
  }
  if (splits_next && OneIn(2)) work_left_ = 0;
  return true;
}

bool Scenario::MaybeFail(const World& world, raft::NodeId node) {
  if (!world.can(Capability::kOwnFaults) || !OneIn(4)) return false;
  const uint64_t option = random_.Below(world.member(node).fail_options());
  due_.push_front({.verb = Verb::kFail, .node = node, .option = option});
  failing_ |= NodeMask(node);
  return true;
}

void Scenario::Perform(const World& world, const Step& step) {
  const raft::NodeId node =
      step.node != raft::kNone ? step.node : NodeOf(world, step.target);
  switch (step.operation) {
    case Operation::kWrite:
      Call(world, Verb::kPropose, node);
      break;
    case Operation::kRead:
      Call(world, Verb::kRead, node);
      break;
    case Operation::kChange:
      ChangeMembership(world, node);
      break;
    case Operation::kCompact:
      due_.push_back({.verb = Verb::kCompact,
                      .node = node,
                      .option = OneIn(4) ? random_.Below(4) : 0});
      break;
    case Operation::kTransfer:
      due_.push_back(
          {.verb = Verb::kTransfer, .node = node, .peer = DrawNode(all_)});
      break;
    case Operation::kAnything:
      due_.push_back(walk_.Next(world));
      break;
    case Operation::kHeartbeat:
      return Heartbeat(world, node);
    case Operation::kLag:
      due_.push_back(
          {.verb = Verb::kIsolate,
           .node = DrawNode(VoterMask(world, node) & ~NodeMask(node))});
      return;
    case Operation::kHeal:
      return Heal(world);
    case Operation::kSplit:
      return Split(world);
    case Operation::kElect:
      return Elect(world, step.attempt);
    case Operation::kRelease:
      return traffic_.Release();
    case Operation::kMark:
      work_left_ = 0;
      return AtMark();
    case Operation::kTick:
      return TickAll(world);
    case Operation::kAction:
      return due_.push_back(step.action);
    case Operation::kEvenVoters:
      if (std::popcount(VoterMask(world, node)) % 2 == 0) return;
      [[fallthrough]];
    case Operation::kChangeVoter:
      ChangeVoter(world, node);
      return;
    case Operation::kEarlyChange:
      return ChangeEarly(world, node);
    case Operation::kSwapSides:
      challenger_ = std::exchange(old_leader_, node);
      side_ = all_ & ~side_;
      return;
  }
  if (OneIn(overlap_one_in_)) work_left_ = random_.Below(8);
}

// Uses a client without an open call if there is one.
void Scenario::Call(const World& world, Verb verb, raft::NodeId node) {
  const uint64_t clients = world.clients.count();
  uint64_t client = 1 + random_.Below(clients);
  for (uint64_t i = 0; i < clients; ++i) {
    if (world.clients.OpenCall(client) == nullptr) break;
    client = 1 + client % clients;
  }
  if (const harness::Call* open = world.clients.OpenCall(client)) {
    if (open->is_read == (verb == Verb::kRead) && OneIn(2)) {
      due_.push_back({.verb = Verb::kRetry, .node = node, .client = client});
      return;
    }
    due_.push_back({.verb = Verb::kAbandon, .client = client});
  }
  Action action{.verb = verb, .node = node, .client = client};
  action.key = random_.Below(world.setup().keys);
  if (verb == Verb::kPropose) action.option = random_.Below(kLongPut);
  due_.push_back(action);
}

void Scenario::ChangeMembership(const World& world, raft::NodeId node) {
  // Subjects change one server at a time.
  if (world.can(Capability::kDirectCalls) && OneIn(3)) {
    due_.push_back(joint_changes_.Next(world));
    due_.back().node = node;
    return;
  }
  const uint64_t voters = VoterMask(world, node);
  raft::NodeId peer = DrawNode(OneIn(2) ? all_ : all_ & ~NodeMask(node));
  // An operator deals with an unreachable voter first.
  for (raft::NodeId id = 1; id <= world.setup().total(); ++id) {
    if ((voters & NodeMask(id)) != 0 && world.network.IsCut(node, id) &&
        OneIn(2)) {
      peer = id;
    }
  }
  Change change = OneIn(8) ? Change::kAddLearner : Change::kAddVoter;
  if ((voters & NodeMask(peer)) != 0) {
    change = OneIn(2) ? Change::kAddLearner : Change::kRemove;
  }
  due_.push_back({.verb = Verb::kChange,
                  .node = node,
                  .peer = peer,
                  .option = std::to_underlying(change)});
}

// A small cluster grows if it can, because a removed node never returns.
uint64_t Scenario::ChangeVoter(const World& world, raft::NodeId node) {
  const uint64_t voters = VoterMask(world, node);
  const uint64_t joiners = JoinerMask(world, voters);
  const bool adds = joiners != 0 && (std::popcount(voters) <= 3 || OneIn(2));
  const raft::NodeId peer = DrawNode(adds ? joiners : voters);
  const Change change = adds ? Change::kAddVoter : Change::kRemove;
  due_.push_back({.verb = Verb::kChange,
                  .node = node,
                  .peer = peer,
                  .option = std::to_underlying(change)});
  return voters ^ NodeMask(peer);
}

bool Scenario::EarlyChangeIsDue(const World& world) const {
  const auto next = std::ranges::find_if(steps_, [](const Step& step) {
    return step.operation != Operation::kElect;
  });
  return next != steps_.end() && next->operation == Operation::kEarlyChange &&
         (NodeMask(NewestLeader(world)) & side_) != 0;
}

void Scenario::ChangeEarly(const World& world, raft::NodeId leader) {
  const uint64_t voters = ChangeVoter(world, leader);
  const uint64_t added = voters & ~VoterMask(world, leader);
  side_ = GrowToMajority(NodeMask(leader) | added, voters,
                         ~NodeMask(old_leader_), random_);
  if (world.network.AnyCut()) due_.push_back({.verb = Verb::kMend});
  if (side_ != all_) CutOffSide();
}

void Scenario::Heal(const World& world) {
  if (world.network.AnyCut()) due_.push_back({.verb = Verb::kMend});
  for (raft::NodeId id = 1; id <= world.setup().total(); ++id) {
    if (world.member(id).up()) {
      // A write error that the node has ignored shows only after a crash.
      if ((failing_ & NodeMask(id)) == 0 || OneIn(2)) continue;
      due_.push_back({.verb = Verb::kCrash, .node = id});
    }
    due_.push_back({.verb = Verb::kRestart, .node = id});
  }
  old_leader_ = challenger_ = raft::kNone;
  side_ = all_;
  failing_ = 0;
}

// The challenger's side mostly holds a majority of the voters that the
// challenger knows. Sometimes one node stays connected to both sides.
void Scenario::Split(const World& world) {
  Heal(world);
  old_leader_ = NodeOf(world, Target::kNewestLeader);
  const uint64_t others = all_ & ~NodeMask(old_leader_);
  challenger_ = std::exchange(faulted_, raft::kNone);
  if ((NodeMask(challenger_) & others) == 0) {
    challenger_ = DrawNode(VoterMask(world, old_leader_) & others);
  }
  const uint64_t voters = VoterMask(world, challenger_);
  side_ = NodeMask(challenger_);
  if (OneIn(4)) side_ |= others & random_.Next();
  side_ = GrowToMajority(side_, voters, others, random_);
  if (world.can(Capability::kOwnFaults)) MaybeFail(world, DrawNode(side_));
  if (OneIn(4)) {
    const uint64_t cut_off = side_ & ~NodeMask(DrawNode(side_));
    for (raft::NodeId id = 1; id <= world.setup().total(); ++id) {
      if ((cut_off & NodeMask(id)) == 0) continue;
      due_.push_back({.verb = Verb::kCut, .node = old_leader_, .peer = id});
      due_.push_back({.verb = Verb::kCut, .node = id, .peer = old_leader_});
    }
    return;
  }
  CutOffSide();
}

void Scenario::CutOffSide() {
  due_.push_back({.verb = Verb::kPartition,
                  .option = (side_ & 1) != 0 ? side_ : all_ & ~side_});
}

void Scenario::Heartbeat(const World& world, raft::NodeId node) {
  if (world.setup().max_skew == 0) {
    return due_.push_back({.verb = Verb::kBeat, .node = node});
  }
  for (uint64_t i = 0; i < world.setup().heartbeat_tick; ++i) TickAll(world);
}

void Scenario::TickAll(const World& world) {
  for (raft::NodeId id = 1; id <= world.setup().total(); ++id) {
    if (world.member(id).up()) {
      due_.push_back({.verb = Verb::kTick, .node = id});
    }
  }
}

void Scenario::Elect(const World& world, uint64_t attempt) {
  if ((NodeMask(NewestLeader(world)) & side_) != 0) return;
  const Setup& setup = world.setup();
  const bool shared_clock = setup.max_skew != 0;
  if (attempt == kElectionAttempts * (shared_clock ? setup.election_tick : 1)) {
    return;
  }
  steps_.push_front({.operation = Operation::kElect, .attempt = attempt + 1});
  if (shared_clock) return TickAll(world);
  uint64_t candidates = 0;
  for (raft::NodeId id = 1; id <= setup.total(); ++id) {
    candidates |= VoterMask(world, id) & NodeMask(id) & side_;
  }
  raft::NodeId candidate = challenger_;
  if (attempt + 1 == kElectionAttempts ||
      (NodeMask(candidate) & candidates) == 0) {
    candidate = DrawNode(candidates);
  }
  if (attempt == 1) {
    // A node may refuse to vote until its own timeout. The candidate's second
    // timeout outbids the term that the others reach.
    for (raft::NodeId id = 1; id <= setup.total(); ++id) {
      if ((side_ & NodeMask(id)) == 0) continue;
      due_.push_back({.verb = Verb::kTimeout, .node = id});
    }
  }
  due_.push_back({.verb = Verb::kTimeout, .node = candidate});
}

}  // namespace harness
