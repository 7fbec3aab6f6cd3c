#include "harness/backends/node/checks/repair_checks.h"

#include <algorithm>
#include <string_view>

namespace harness::node_sim {
namespace {

constexpr std::string_view kRepairedMembersAbstain = "repaired_members_abstain";
constexpr std::string_view kRepairsNeedAQuorum = "repairs_need_a_quorum";

bool IsQuorumWithout(raft::NodeId id, const raft::ConfState& members) {
  const auto is_majority = [id](const raft::IdList& voters) {
    const auto own = static_cast<size_t>(std::ranges::count(voters, id));
    return voters.empty() || 2 * (voters.size() - own) > voters.size();
  };
  return is_majority(members.voters) && is_majority(members.voters_outgoing);
}

}  // namespace

void NoteVoters(NodeMember& member, raft::NodeId id, raft::Index applied,
                const raft::ConfState& members) {
  StoredQuorum& stored = member.stored_quorum();
  if (applied < stored.applied) return;
  stored.applied = applied;
  (IsQuorumWithout(id, members) ? stored.may_have : stored.may_lack) = true;
}

void NoteVotersAreStored(NodeMember& member, raft::NodeId id,
                         const raft::Driver& driver) {
  StoredQuorum& stored = member.stored_quorum();
  if (driver.applied() <
      std::max<raft::Index>(
          {1, stored.applied, driver.node().core().log().committed()}))
    return;
  stored.may_have = IsQuorumWithout(id, driver.conf_state());
  stored.may_lack = !stored.may_have;
}

// Without a bound or a published id, no repair is safe.
void CheckRefusedRepair(RunState& run, raft::NodeId id,
                        const raft::IdentityRecord& stored,
                        std::string_view why) {
  if (stored.term_bound == 0 || stored.term_bound == raft::kUnlimited ||
      !stored.registry.directories.contains(id) ||
      run.member(id).stored_quorum().may_lack)
    return;
  run.events.Violate(kRepairsNeedAQuorum, "refused",
                     "node {} is refused a repair, although the other voters "
                     "that it has applied are a quorum: {}",
                     id, why);
}

void CheckRepairedStart(RunState& run, raft::NodeId id, raft::Term term) {
  NodeMember& member = run.member(id);
  if (term <= member.Durable().term) {
    run.events.Violate(kRepairedMembersAbstain, "old_term",
                       "node {} starts in term {} after its repair, but has "
                       "forgotten what it did up to term {}",
                       id, term, member.Durable().term);
  }
  if (!member.stored_quorum().may_have) {
    run.events.Violate(kRepairsNeedAQuorum, "emptied",
                       "node {} has set its log aside, although the other "
                       "voters that it has applied are no quorum",
                       id);
  }
  member.forgotten() = term - 1;
}

void CheckAbstention(RunState& run, const invariants::Step& step) {
  using enum raft::MessageType;
  const raft::Term forgotten = run.member(step.node).forgotten();
  if (forgotten == 0) return;
  const raft::Term last_term = run.member(step.node).LastEntry().term;
  if (last_term > forgotten) {
    if (step.last_before.term <= forgotten)
      run.events.Reach(invariants::Milestone::kRefilled);
  } else if (step.after.role != raft::Role::kFollower) {
    run.events.Violate(kRepairedMembersAbstain, "campaigns",
                       "node {} campaigns with a log that ends in term {}, but "
                       "has forgotten the terms up to {}",
                       step.node, last_term, forgotten);
  }
  if (!step.delivered || step.delivered->log_term > forgotten) return;
  for (const raft::Message& sent : step.sent) {
    if ((sent.type != kVoteResp && sent.type != kPreVoteResp) || sent.reject)
      continue;
    run.events.Violate(kRepairedMembersAbstain, "votes",
                       "node {} supports node {}, whose log ends in term {}, "
                       "but has forgotten the terms up to {}",
                       step.node, sent.to, step.delivered->log_term, forgotten);
  }
}

}  // namespace harness::node_sim
