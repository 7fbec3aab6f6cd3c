// CoreBackend: what happens on a node that runs this library's core by value,
// and what the invariants see of it.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "harness/action/abilities.h"
#include "harness/action/action.h"
#include "harness/world/world.h"
#include "invariants/view.h"

namespace harness {

// Keeps buffers between actions, but no state that affects them.
class CoreBackend {
 public:
  // As Applier::Apply, for any action but kSettle. With `audits`, see there.
  std::optional<invariants::Violation> Apply(World& world, const Action& action,
                                             bool audits);
  // Checks the outcome of a liveness phase.
  std::optional<invariants::Violation> Judge(World& world,
                                             invariants::Settled& settled,
                                             bool audits);

  // For the interpreter: see Backend.
  static Abilities abilities() { return {}; }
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
  // core_backend.cc
  std::optional<invariants::Violation> ApplyOne(World& world,
                                                const Action& action,
                                                bool audits);
  invariants::Violation Caught(std::string_view text) const;
  bool DoBatch(World& world, const Action& action);
  bool DoTicks(World& world, raft::NodeId node, uint64_t ticks);
  // observe.cc
  void Clear();
  std::optional<invariants::Violation> Check(World& world, bool audits) const;
  void Begin(const World& world, raft::NodeId node);
  void BeginUp(const Replica& replica);
  void BeginChanges(const World& world, raft::NodeId node);
  void Observe(World& world);
  void ObserveLog(const Replica& replica);
  void ObserveWork(const Replica& replica);
  void ObserveElection(const World& world, const Replica& replica);
  void ObserveLeader(const World& world, const Replica& replica);
  void ObserveState(const Replica& replica);
  void ObserveReads(const Replica& replica);
  // Returns the reads of the step, and makes the step show them.
  invariants::ReadActivity& Reads();
  void NoteReadIn(const raft::Message& delivered, const Replica& replica);
  void ObserveChanges(const Replica& replica);
  static void NoteIndex(Record& record, const Output::Applied& applied);
  void AnswerCalls(World& world);
  void AnswerCall(World& world, const CallId& id, raft::Index index,
                  const kv::Outcome* outcome);

  // The log of the touched replica, for the invariants.
  class ReplicaLog final : public invariants::LogView {
   public:
    void Show(const Replica& replica) {
      replica_ = &replica;
      asked_.reset();
    }
    std::optional<raft::Term> TermAt(raft::Index index) const override {
      if (asked_ != index) {
        answer_ = replica_->TermAt(index);
        asked_ = index;
      }
      return answer_;
    }

   private:
    const Replica* replica_ = nullptr;
    // Most steps ask for the same index twice, and for no other.
    mutable std::optional<raft::Index> asked_;
    mutable std::optional<raft::Term> answer_;
  };

  Output output_;
  const char* asks_ = "";  // Who asks the world now.
  invariants::Step step_;
  ReplicaLog log_;
  raft::EntryId last_before_;
  raft::Index unstable_before_ = 0;
  bool counted_before_ = false;  // The vote that was delivered.
  raft::ConfState snapshot_membership_;
  std::optional<raft::ConfState> node_membership_;
  std::vector<invariants::PeerView> peers_before_;
  std::vector<invariants::PeerView> peers_;
  raft::EntryList appended_;
  std::vector<invariants::Answer> began_;
  std::vector<invariants::Answer> answered_;
  invariants::ReadActivity reads_;
};

}  // namespace harness
