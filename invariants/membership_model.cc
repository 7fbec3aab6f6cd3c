#include "invariants/membership_model.h"

#include <algorithm>
#include <iterator>

namespace invariants {
namespace {

using Ids = raft::IdList;  // Sorted, without repetitions.

void Insert(Ids& ids, raft::NodeId id) {
  const auto* const place = std::ranges::lower_bound(ids, id);
  if (place == ids.end() || *place != id) ids.insert(place, id);
}

Ids Union(Ids both, const raft::IdList& more) {
  for (const raft::NodeId id : more) Insert(both, id);
  return both;
}

Ids SetOf(const raft::IdList& ids) { return Union({}, ids); }

Ids Without(const Ids& a, const Ids& b) {
  Ids rest;
  std::set_difference(a.begin(), a.end(), b.begin(), b.end(),
                      std::back_inserter(rest));
  return rest;
}

// Who votes, and who learns without a vote, when all is done.
struct Wanted {
  Ids voters;
  Ids learners;
};

// Nothing if a part asks for what there is not.
std::optional<Wanted> WantedBy(const raft::ConfState& members,
                               const raft::ConfChangeV2& change) {
  Wanted wanted{SetOf(members.voters), SetOf(members.learners)};
  for (const auto& [type, id] : change.changes) {
    if (id == raft::kNone) continue;
    if (raft::IsLocalTarget(id)) return std::nullopt;
    switch (type) {
      case raft::ConfChangeType::kAddNode:
        Insert(wanted.voters, id);
        wanted.learners = Without(wanted.learners, {id});
        break;
      case raft::ConfChangeType::kAddLearnerNode:
        wanted.voters = Without(wanted.voters, {id});
        Insert(wanted.learners, id);
        break;
      case raft::ConfChangeType::kRemoveNode:
        wanted.voters = Without(wanted.voters, {id});
        wanted.learners = Without(wanted.learners, {id});
        break;
      case raft::ConfChangeType::kUpdateNode:
        break;
      default:
        return std::nullopt;
    }
  }
  return wanted;
}

std::optional<raft::ConfState> Left(const raft::ConfState& members) {
  if (members.voters_outgoing.empty()) return std::nullopt;
  raft::ConfState left;
  left.voters = members.voters;
  left.learners = Union(SetOf(members.learners), SetOf(members.learners_next));
  return left;
}

}  // namespace

std::optional<raft::ConfState> MembershipAfter(
    const raft::ConfState& members, const raft::ConfChangeV2& change) {
  const bool automatic =
      change.transition == raft::ConfChangeTransition::kAuto;
  if (automatic && change.changes.empty()) return Left(members);
  if (!members.voters_outgoing.empty()) return std::nullopt;
  const auto wanted = WantedBy(members, change);
  if (!wanted || wanted->voters.empty()) return std::nullopt;
  const Ids before = SetOf(members.voters);
  raft::ConfState after;
  after.voters = wanted->voters;
  if (automatic && change.changes.size() == 1) {
    const size_t differ = Without(before, wanted->voters).size() +
                          Without(wanted->voters, before).size();
    if (differ > 1) return std::nullopt;
    after.learners = wanted->learners;
    return after;
  }
  if (before.empty()) return std::nullopt;
  // Who still votes in the outgoing half cannot be a learner yet.
  after.voters_outgoing = before;
  after.learners = Without(wanted->learners, before);
  after.learners_next = Without(wanted->learners, SetOf(after.learners));
  after.auto_leave =
      change.transition != raft::ConfChangeTransition::kJointExplicit;
  return after;
}

}  // namespace invariants
