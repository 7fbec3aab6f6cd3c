#include "harness/backends/node/checks/repair_checks.h"

#include <string_view>

namespace harness::node_sim {
namespace {

constexpr std::string_view kRepairedMembersAbstain = "repaired_members_abstain";

}  // namespace

void CheckRepairedStart(RunState& run, raft::NodeId id, raft::Term term) {
  NodeMember& member = run.member(id);
  if (term <= member.Durable().term) {
    run.events.Violate(kRepairedMembersAbstain, "old_term",
                       "node {} starts in term {} after its repair, but has "
                       "forgotten what it did up to term {}",
                       id, term, member.Durable().term);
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
