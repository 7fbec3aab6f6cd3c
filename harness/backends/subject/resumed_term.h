// ResumedTerm: excuses the only voter of a cluster that leads its term again
// after a restart.
//
// Raft forbids that, because the node may write a second entry with the same
// index and term. It is harmless if the node has sent nothing in the term and
// has lost no acknowledged write: nobody has then seen the first entry.
#pragma once

#include <cstdint>
#include <vector>

#include "harness/backends/subject/guest.h"
#include "invariants/command_ledger.h"
#include "invariants/ghost.h"
#include "invariants/view.h"
#include "raft/types.h"

namespace harness::subject {

// A value, for one run.
class ResumedTerm {
 public:
  ResumedTerm(uint64_t nodes, bool sees_logs)
      : nodes_(nodes + 1), sees_logs_(sees_logs) {}

  // Records a message, even a lost one. `label` is its term, or 0. REQUIRES:
  // the sender holds the reply with the message.
  void Sent(const Guest& sender, raft::Term label);
  // Must precede the checks of each step. `guest` is the node after it.
  void Observe(const invariants::Step& step, const Guest& guest,
               const invariants::CommandLedger& ledger,
               const invariants::Ghost& ghost);
  // Removes from `ghost` the lost entries that the step writes again.
  void ForgetRewritten(const invariants::Step& step, invariants::Ghost& ghost);
  // True if resuming the term explains a violation in the observed step.
  bool Excuses(const invariants::Violation& violation) const;
  void AddStateTo(raft::Fingerprint& hash) const;  // See state_hashes.cc.

 private:
  struct Node {
    raft::Term sent_in = 0;  // The highest term in which it may have sent.
    raft::Term led = 0;      // The last term that it led since its start.
  };

  std::vector<Node> nodes_;  // By id.
  bool sees_logs_;
  // The last excused election, and the first entry of its term that the node
  // has lost and not written again.
  invariants::Ghost::Leader resumed_;
  raft::Index lost_from_ = 0;
  // In the observed step, the node led that term alone and had sent nothing.
  bool excused_ = false;
};

}  // namespace harness::subject
