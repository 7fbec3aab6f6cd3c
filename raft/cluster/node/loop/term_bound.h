// TermBound: keeps the stored bound above every term that the member stores,
// and stores the other facts that a repair needs. See RepairMember in
// recovery.h.
#pragma once

#include <algorithm>
#include <string>

#include "raft/cluster/node/identity_keeper.h"
#include "raft/cluster/node/loop/loop_context.h"

namespace raft {

// True if a member without a bound should get one.
inline bool WantsTermBound(const NodeOptions& options, const LogStore& log) {
  return log.keeps_identity() && options.identity != IdentityMode::kOff;
}

// The bound for a member that has reached `term`.
inline Term TermBoundFor(Term term, const NodeOptions& options) {
  return std::max<Term>(
      term + std::min(options.term_bound_step, kUnlimited - term), 1);
}

// Belongs to the node's loop.
class TermBound {
 public:
  // The references outlive it.
  TermBound(const LoopContext& loop, IdentityKeeper& identity)
      : loop_(loop),
        identity_(identity),
        bound_(identity.term_bound()),
        is_missing_(bound_ == 0 && identity.Status().directory != 0 &&
                    WantsTermBound(loop.options, loop.log)),
        is_refilling_(loop.core().config().term_floor > identity.refilled()),
        first_commit_(loop.core().log().committed()) {}

  // Precedes each write of a hard state.
  Result<void> Cover(Term term);
  // Follows each round of the loop. Adds the voters and the end of a refill to
  // the identity, and returns true if the caller must save that.
  bool NoteApplied();
  // True until a repaired member has applied an entry from after its repair.
  bool refilling() const { return is_refilling_; }
  // A line for Glance::complaint, or empty.
  std::string Problem() const;

 private:
  const LoopContext& loop_;
  IdentityKeeper& identity_;
  Term bound_;
  bool is_missing_;  // The disk had no room for it at the start.
  bool is_refilling_;
  const Index first_commit_;
  Index noted_ = 0;  // The applied index at the last NoteApplied.
};

}  // namespace raft
