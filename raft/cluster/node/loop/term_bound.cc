#include "raft/cluster/node/loop/term_bound.h"

#include <fmt/format.h>

#include <utility>

namespace raft {

// The log makes its identity durable before any later write.
Result<void> TermBound::Cover(Term term) {
  const bool has_room = is_missing_ && !loop_.log.low_on_space() &&
                        loop_.log.store_problem().empty();
  if (bound_ == 0 ? !has_room : term <= bound_) return {};
  is_missing_ = false;
  bound_ = TermBoundFor(term, loop_.options);
  return loop_.log.SaveIdentity(identity_.SetTermBound(bound_));
}

// The memberships that a start passes through are outdated.
bool TermBound::NoteApplied() {
  const Raft& core = loop_.core();
  const Index applied = loop_.driver.applied();
  if (std::exchange(noted_, applied) == applied) return false;
  bool changed = applied >= first_commit_ &&
                 identity_.StoreVoters(!loop_.log.low_on_space());
  if (is_refilling_ && core.IsAboveFloor(core.log().TermOrZero(applied))) {
    is_refilling_ = false;
    identity_.SetRefilled();
    changed = true;
  }
  return changed;
}

std::string TermBound::Problem() const {
  if (is_missing_)
    return "the disk has no room for the identity file, so this member could "
           "not be repaired after damage";
  if (!refilling()) return "";
  return fmt::format(
      "this member is being refilled after a repair, and needs a leader that "
      "the other voters elect without it. Keep {} in its snapshot directory, "
      "which may have the only copy of some writes",
      SetAsideName(loop_.core().config().term_floor));
}

}  // namespace raft
