// CatchUps: episodes for drive=node. Each one lets a follower fall behind the
// leader's log, and aims a fault at one moment of the snapshot transfer.
//
// A transfer lasts a few dozen actions, so a random fault rarely meets one.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <vector>

#include "harness/action/action.h"
#include "harness/action/named/node_faults.h"
#include "harness/strategy/stalls.h"
#include "harness/strategy/strategy.h"
#include "harness/world/random.h"
#include "harness/world/setup.h"
#include "harness/world/world.h"
#include "raft/types.h"

namespace harness {

// In a cluster that keeps its log, it soon continues as Stalls.
class CatchUpScenario final : public Stalls {
 public:
  CatchUpScenario(const Setup& setup, Random random);

  // As Next, with the aimed faults inserted.
  Action NextWithFaults(const World& world);

 private:
  enum class Phase : uint8_t { kRestore, kIsolate, kWrite, kCatchUp };
  enum class Moment : uint8_t {
    kBegun,     // The leader has decided to send its snapshot.
    kChunk,     // A chunk or a whole snapshot is about to arrive.
    kReply,     // The reply to a chunk is about to arrive.
    kAccepted,  // The follower has taken the snapshot after its last chunk.
  };
  enum class TransferFault : uint8_t {
    kProcessEnds,
    kPowerCut,
    kDiskFault,
    kNewLeader,
    kLostMessage,
    kNewerSnapshot,
    kDamagedChunk,
    kFalseLoss,
    kSlowFollower,
    kUnreadableSnapshot,
    kRottedSnapshot,
  };
  struct Aim {
    TransferFault fault = TransferFault::kProcessEnds;
    Moment moment = Moment::kBegun;
    raft::NodeId node = raft::kNone;  // One end of the transfer.
    uint64_t skipped = 0;             // So many such messages pass first.
    uint64_t delay = 0;               // In actions of `node` after the moment.
    bool reached = false;
  };

  void Plan(const World& world) override;
  void PlanLag(const World& world);
  void PlanWrite(const World& world);
  void PlanCatchUp(const World& world);
  Aim DrawAim();
  bool IsAt(Moment moment, const World& world, const Action& next) const;
  bool IsDue(Aim& aim, const World& world, const Action& next) const;
  void Strike(const Aim& aim, const World& world, Action next);
  void ReplaceSnapshot();
  void Inject(raft::NodeId node, NodeFault fault);

  std::vector<TransferFault> faults_;  // Those of this run.
  Phase phase_ = Phase::kRestore;
  uint64_t misses_ = 0;      // Episodes in a row that needed no snapshot.
  uint64_t plans_left_ = 0;  // In this phase.
  raft::NodeId leader_ = raft::kNone;
  raft::NodeId follower_ = raft::kNone;
  raft::Index missing_ = 0;  // The first entry that the follower lacks.
  std::optional<Aim> aim_;
  std::deque<Action> inserted_;
};

class CatchUps final : public Strategy {
 public:
  CatchUps(const Setup& setup, Random random) : scenario_(setup, random) {}

  Action Next(const World& world) override {
    return scenario_.NextWithFaults(world);
  }
  void Reseed(Random random) override { scenario_.Reseed(random); }

 private:
  CatchUpScenario scenario_;
};

}  // namespace harness
