// Rounds: time that passes in a settle phase, everybody's alike.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "harness/action/host.h"
#include "harness/action/liveness/core.h"
#include "harness/action/transfer_watch.h"
#include "harness/world/world.h"
#include "invariants/view.h"

namespace harness {

// So many actions in a round are no work but two nodes that answer each other
// for ever: whole phases of sound clusters have some three hundred on average.
inline constexpr uint64_t kActionsInRound = 100000;

// A crash that keeps this many disk operations loses none.
inline constexpr uint64_t kKeepAll = 1000000;

// A slow node (lasting.h) hears and works in one round of so many.
inline constexpr uint64_t kRoundsOfASlowNode = 5;

// Whom a settle phase tells of its actions, and who may end it.
struct SettleWatch {
  std::function<void(const World&, const Action&)> each;  // May be empty.
  const std::atomic<bool>* interrupted = nullptr;         // Null: nobody.
};

// Makes rounds happen. All that it is given must outlive it.
class Rounds {
 public:
  Rounds(World& world, const Outside& outside, Doer& doer,
         const SettleWatch& watch);

  const World& world() const { return world_; }
  const Outside& outside() const { return outside_; }
  // `stall` may be null, and otherwise outlives this.
  void set_stall_watch(StallWatch* stall) { stall_ = stall; }
  // In quiet rounds no client sends a call, and no log is compacted.
  void set_quiet(bool quiet) { quiet_ = quiet; }

  // Makes an action happen, unless the phase is over.
  void Do(const Action& action);
  // A round: every node ticks once, and after each tick everything that is sent
  // or waits is done at once. Then snapshots that were lost in the core are
  // reported and made anew, a removed leader is stopped, and clients ask again.
  // Calls `after_tick`, if there is one, between two nodes' ticks; when it
  // returns true the round ends there.
  void Pass(const std::function<bool()>& after_tick = nullptr);
  // Only the ticks of a round. Returns false if the round ended early.
  bool TickAll(const std::function<bool()>& after_tick = nullptr);
  // Does all work that there is, and delivers everything, the oldest first,
  // until nothing is left but what waits for slow nodes and stalled disks. A
  // round in which that takes more than kActionsInRound, besides the transfers
  // of snapshots, is a storm.
  void Drain();

  // Makes clients retry at `node` in every round. kNone: at the leader, once in
  // an election timeout.
  void RetryAt(raft::NodeId node) { retry_at_ = node; }

  // True once something fell, a storm broke out or somebody interrupted.
  bool over() const;
  // What ended it, or nothing.
  const std::optional<invariants::Violation>& violation() const {
    return violation_;
  }
  bool interrupted() const;
  // The actions of the round in which a storm broke out; 0 if none did.
  uint64_t storm() const { return storm_ ? actions_ : 0; }
  // That a storm broke out, in words; empty if none did.
  std::string Storm() const;

  uint64_t passed() const { return passed_; }
  // A new write was asked for.
  bool wrote() const { return wrote_; }
  void ForgetWrite() { wrote_ = false; }
  // The node of the core that leads the latest term; kNone: nobody leads.
  raft::NodeId Leader() const;

 private:
  // True if a node hears nothing and does no work in this round.
  bool Rests(raft::NodeId id) const;
  // The oldest message to somebody who does not rest.
  std::optional<MessageName> NextMessage() const;
  bool CompactionEndsStorm(raft::NodeId leader) const;
  void StopIfRemoved(raft::NodeId leader);
  void ReportLostSnapshots(raft::NodeId leader);
  void Ask(raft::NodeId leader);

  World& world_;
  const Outside& outside_;
  Doer& doer_;
  const SettleWatch& watch_;
  StallWatch* stall_ = nullptr;
  std::optional<invariants::Violation> violation_;
  uint64_t passed_ = 0;
  uint64_t actions_ = 0;         // In this round.
  uint64_t actions_max_;         // For this round.
  TransferWatch transfers_;      // In this round.
  uint64_t removed_rounds_ = 0;  // In which a removed node led.
  raft::NodeId retry_at_ = raft::kNone;
  raft::Term wrote_in_ = 0;  // The leader's term at the last new write.
  bool wrote_ = false;
  bool quiet_ = false;
  bool storm_ = false;
};

// Calls `each(id)` for the nodes that are up.
template <typename Each>
void ForEachUp(const World& world, const Each& each) {
  for (raft::NodeId id = 1; id <= world.setup().total(); ++id) {
    if (world.member(id).up()) each(id);
  }
}

}  // namespace harness
