#include "harness/backends/subject/resumed_term.h"

#include <algorithm>
#include <optional>
#include <span>

namespace harness::subject {
namespace {

using invariants::Ghost;

bool IsOnlyVoter(const Guest& guest) {
  const raft::IdList& voters = guest.membership().voters;
  return voters.size() == 1 && voters[0] == guest.id();
}

// True if every command up to the highest answered position is in the node's
// list, or after it in its log.
bool HasAcknowledged(const Guest& guest,
                     const invariants::CommandLedger& ledger) {
  const std::span<const uint64_t> acknowledged =
      std::span(ledger.list()).first(ledger.answered());
  size_t next = guest.commands().size();
  if (next == 0 && guest.first_index() > 1) {
    // The node has not restored its snapshot yet, so its length is unknown.
    // state_machine_safety reports a loss when the node applies a command.
    return true;
  }
  for (const LogEntry& entry : guest.log()) {
    if (next >= acknowledged.size()) break;
    if (entry.command == static_cast<int64_t>(acknowledged[next])) ++next;
  }
  return next >= acknowledged.size();
}

// The first entry of the node's term that its log lacks or has replaced.
raft::Index FirstLost(const invariants::Step& step, const Ghost& ghost) {
  for (const raft::Entry& entry : step.appended) {
    const Ghost::Seen* seen = ghost.Find(entry.index, entry.term);
    if (entry.term == step.after.term && seen != nullptr &&
        seen->content != invariants::ContentOf(entry)) {
      return entry.index;
    }
  }
  return step.after.last_index + 1;
}

}  // namespace

void ResumedTerm::Sent(const Guest& sender, raft::Term label) {
  const std::optional<Status>& after = sender.held()->status;
  raft::Term& sent_in = nodes_[sender.id()].sent_in;
  sent_in = std::max(
      {sent_in, label, sender.View().term, after ? after->term : raft::Term{}});
}

void ResumedTerm::Observe(const invariants::Step& step, const Guest& guest,
                          const invariants::CommandLedger& ledger,
                          const Ghost& ghost) {
  Node& node = nodes_[step.node];
  if (step.restarted) node.led = 0;
  const Ghost::Leader leader = {.term = step.after.term, .node = step.node};
  const bool unseen =
      guest.leads() && IsOnlyVoter(guest) && node.sent_in < leader.term;
  if (invariants::BecameLeader(step)) {
    const bool resumes =
        node.led != leader.term && ghost.LeaderOf(leader.term) == leader.node;
    node.led = leader.term;
    if (resumes && unseen && (!sees_logs_ || HasAcknowledged(guest, ledger))) {
      resumed_ = leader;
      lost_from_ = FirstLost(step, ghost);
    } else if (resumed_ == leader) {
      resumed_ = {};
    }
  }
  excused_ = unseen && resumed_ == leader;
}

void ResumedTerm::ForgetRewritten(const invariants::Step& step, Ghost& ghost) {
  if (step.node != resumed_.node) return;
  for (const raft::Entry& entry : step.appended) {
    if (entry.term != resumed_.term || entry.index < lost_from_) continue;
    lost_from_ = entry.index + 1;
    if (const Ghost::Seen* lost = ghost.Find(entry.index, entry.term)) {
      ghost.seen.erase(ghost.seen.begin() + (lost - ghost.seen.data()));
    }
  }
}

bool ResumedTerm::Excuses(const invariants::Violation& violation) const {
  // The node may have lost all entries of its term. No other node can be
  // elected, so committing the earlier ones is safe.
  return excused_ && (violation.invariant == "election_safety" ||
                      violation.invariant == "commits_own_term");
}

}  // namespace harness::subject
