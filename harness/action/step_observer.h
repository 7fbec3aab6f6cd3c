// StepObserver: fills in what the invariants see of one input to this library's
// driver. The core's backend and the threaded node's both build on it.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "harness/world/driven_member.h"
#include "harness/world/output.h"
#include "harness/world/world.h"
#include "invariants/view.h"

namespace harness {

// A step is Clear, Begin, the input with its effects in `output_`, and Observe.
class StepObserver {
 protected:
  void Clear();
  void Begin(const World& world, raft::NodeId node);
  // These follow Begin if the input is a message, a proposal of membership
  // changes, or a read.
  void BeginDelivery(const World& world, const raft::Message& message);
  void BeginChanges(const World& world, raft::NodeId node);
  void BeginRead(const invariants::ReadId& read);
  void Observe(const World& world);
  // Follows Observe. `made` are the messages that the input has caused.
  void ObserveReads(const DrivenMember& replica,
                    std::span<const raft::Message> made);

  Output output_;
  const char* asks_ = "";  // Who asks the world now.
  invariants::Step step_;
  // The calls that began, and those that ended.
  std::vector<invariants::Answer> began_;
  std::vector<invariants::Answer> answered_;
  bool follows_reads_ = false;  // ObserveReads must be called.

 private:
  void BeginUp(const DrivenMember& replica);
  void ObserveLog(const DrivenMember& replica);
  void ObserveWork(const DrivenMember& replica);
  void ObserveElection(const World& world, const DrivenMember& replica);
  void ObserveLeader(const World& world, const DrivenMember& replica);
  void ObserveState(const DrivenMember& replica);
  void ObserveChanges(const DrivenMember& replica);
  // Returns the reads of the step, and makes the step show them.
  invariants::ReadActivity& Reads();
  void NoteReadIn(const raft::Message& delivered, const DrivenMember& replica);

  // The log of the touched replica, for the invariants.
  class ReplicaLog final : public invariants::LogView {
   public:
    void Show(const DrivenMember& replica) {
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
    const DrivenMember* replica_ = nullptr;
    // Most steps ask for the same index twice, and for no other.
    mutable std::optional<raft::Index> asked_;
    mutable std::optional<raft::Term> answer_;
  };

  ReplicaLog log_;
  raft::EntryId last_before_;
  raft::Index unstable_before_ = 0;
  bool counted_before_ = false;  // The vote that was delivered.
  raft::ConfState snapshot_membership_;
  std::optional<raft::ConfState> node_membership_;
  std::vector<invariants::PeerView> peers_before_;
  std::vector<invariants::PeerView> peers_;
  raft::EntryList appended_;
  invariants::ReadActivity reads_;
};

}  // namespace harness
