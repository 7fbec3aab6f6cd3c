// MembershipAgrees: the log alone says who the members are.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <string_view>

#include "invariants/checks.h"
#include "invariants/reason.h"

namespace invariants {

namespace {

bool Has(const raft::IdList& ids, raft::NodeId id) {
  return std::find(ids.begin(), ids.end(), id) != ids.end();
}

// Why nobody should go by this membership; empty if all is well with it.
Reason Defect(const raft::ConfState& members) {
  if (members.voters.empty()) {
    return {"no_voters", "the membership has no voters"};
  }
  if (members.voters_outgoing.empty() &&
      (!members.learners_next.empty() || members.auto_leave)) {
    return {
        "joint_fields_set",
        "the membership is not joint but has auto-leave or next learners set"};
  }
  for (const raft::NodeId id : members.learners) {
    if (Has(members.voters, id) || Has(members.voters_outgoing, id)) {
      return {"learner_is_voter", "a node is both a learner and a voter"};
    }
  }
  for (const raft::NodeId id : members.learners_next) {
    if (!Has(members.voters_outgoing, id)) {
      return {"demoted_not_outgoing",
              "a next learner is not an outgoing voter"};
    }
  }
  return {};
}

// What is wrong with how the step left a joint membership, if it did that and
// nothing else; empty if nothing is.
Reason BadlyLeft(const Step& step) {
  if (step.membership_before == nullptr || step.installed != nullptr) return {};
  const raft::ConfState& before = *step.membership_before;
  const raft::ConfState& after = *step.membership;
  const auto changes = std::count_if(
      step.applied.begin(), step.applied.end(), [](const raft::Entry& entry) {
        return entry.type != raft::EntryType::kNormal;
      });
  if (changes != 1 || before.voters_outgoing.empty() ||
      !after.voters_outgoing.empty()) {
    return {};
  }
  if (after.voters != before.voters) {
    return {"wrong_voters_after_joint",
            "the voters differ from the incoming voters of the joint "
            "membership that it left"};
  }
  bool same_learners = after.learners.size() ==
                       before.learners.size() + before.learners_next.size();
  for (const raft::IdList* ids : {&before.learners, &before.learners_next}) {
    for (const raft::NodeId id : *ids) same_learners &= Has(after.learners, id);
  }
  if (same_learners) return {};
  return {"wrong_learners_after_joint",
          "the learners differ from those specified by the joint membership "
          "that it left"};
}

}  // namespace

std::optional<Violation> MembershipAgrees(const Step& step,
                                          const Ghost& ghost) {
  if (step.membership == nullptr) return std::nullopt;
  const raft::ConfState& members = *step.membership;
  const auto fall = [&](const Reason& what) {
    return Violation{
        "membership_agrees",
        fmt::format("node {} at applied index {} has voters {}, outgoing "
                    "voters {} and learners {}: {}",
                    step.node, step.after.applied, members.voters,
                    members.voters_outgoing, members.learners, what.text),
        std::string(what.key)};
  };
  // A node that never heard of any members has none.
  if (step.after.applied != 0) {
    if (const auto defect = Defect(members); !defect.key.empty()) {
      return fall(defect);
    }
  }
  if (step.node_membership != nullptr && *step.node_membership != members) {
    return fall({"node_differs", "its Raft core uses a different membership"});
  }
  const Ghost::Membership* known = ghost.MembershipAt(MembershipIndex(step));
  if (const auto defect = BadlyLeft(step); !defect.key.empty()) {
    return fall(defect);
  }
  // Where a change was applied for the first time, nothing is known yet.
  const bool comparable =
      known != nullptr &&
      (known->index == MembershipIndex(step) || !AppliesChange(step));
  if (comparable && known->content != ContentOf(members)) {
    return fall({"nodes_differ",
                 fmt::format("a different membership was recorded for index {}",
                             known->index)});
  }
  return std::nullopt;
}

}  // namespace invariants
