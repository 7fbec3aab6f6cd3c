#include "raft/confchange/restore.h"

#include <algorithm>

#include "raft/base/check.h"
#include "raft/base/inline_vector.h"
#include "raft/confchange/changer.h"

namespace raft {
namespace {

using Changes = InlineVector<ConfChangeSingle, 16>;

IdList Sorted(IdList ids) {
  std::sort(ids.begin(), ids.end());
  return ids;
}

void Append(Changes& changes, ConfChangeType type, const IdList& ids) {
  for (const NodeId id : ids) changes.push_back({type, id});
}

// What the changes make of a membership without members.
Result<Membership> FromNothing(const Changes& changes, Index last_index,
                               const InflightLimits& limits) {
  const Membership nobody;
  return Changer(nobody, last_index, limits).OneByOne(changes);
}

Result<Membership> Joint(const ConfState& conf_state, const Changes& incoming,
                         Index last_index, const InflightLimits& limits) {
  Changes outgoing;
  Append(outgoing, ConfChangeType::kAddNode, conf_state.voters_outgoing);
  Result<Membership> before = FromNothing(outgoing, last_index, limits);
  if (!before) return before;
  return Changer(*before, last_index, limits)
      .EnterJoint(conf_state.auto_leave, incoming);
}

}  // namespace

bool Equivalent(const ConfState& a, const ConfState& b) {
  if (a == b) return true;
  return Sorted(a.voters) == Sorted(b.voters) &&
         Sorted(a.learners) == Sorted(b.learners) &&
         Sorted(a.voters_outgoing) == Sorted(b.voters_outgoing) &&
         Sorted(a.learners_next) == Sorted(b.learners_next) &&
         a.auto_leave == b.auto_leave;
}

Result<Membership> Restore(const ConfState& conf_state, Index last_index,
                           const InflightLimits& limits) {
  Changes incoming;
  // In a joint configuration the outgoing voters are there first, and the
  // joint change replaces them by the incoming ones.
  Append(incoming, ConfChangeType::kRemoveNode, conf_state.voters_outgoing);
  Append(incoming, ConfChangeType::kAddNode, conf_state.voters);
  Append(incoming, ConfChangeType::kAddLearnerNode, conf_state.learners);
  Append(incoming, ConfChangeType::kAddLearnerNode, conf_state.learners_next);

  Result<Membership> restored =
      conf_state.voters_outgoing.empty()
          ? FromNothing(incoming, last_index, limits)
          : Joint(conf_state, incoming, last_index, limits);
  if (restored &&
      !Equivalent(conf_state, ToConfState(restored->configuration))) {
    restored = Fail(ErrorCode::kBadConfChange,
                    "the ConfState describes no valid membership");
  }
  RAFT_CHECK(!restored || restored->configuration.voters.joint() ==
                              !conf_state.voters_outgoing.empty(),
             "a configuration with {} outgoing voters was restored as {}",
             conf_state.voters_outgoing.size(),
             Describe(restored->configuration));
  return restored;
}

}  // namespace raft
