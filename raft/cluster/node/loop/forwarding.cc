// Raft has no response to a proposal, so the loop adds one outside the core. A
// follower that can use it marks its kProp with its life in `reject_hint` and
// its newest call in `index`; other implementations ignore both. The refusal is
// a kReadIndexResp with `reject` and the same marks, the Reason in `commit`,
// the text in `context`, and an entry with the hash of each command as its
// index.
#include "raft/cluster/node/loop/forwarding.h"

#include <fmt/format.h>

#include <string>
#include <string_view>

#include "raft/cluster/node/identity_record.h"

namespace raft {
namespace {

Message RefusalOfProposal(const Message& proposal, const Answer& why) {
  Message refusal;
  refusal.type = MessageType::kReadIndexResp;
  refusal.reject = true;
  refusal.to = proposal.from;
  refusal.from = proposal.to;
  refusal.index = proposal.index;
  refusal.reject_hint = proposal.reject_hint;
  refusal.commit = static_cast<uint64_t>(why.reason);
  refusal.context = Payload(why.detail);
  for (const Entry& entry : proposal.entries) {
    refusal.entries.push_back({.index = entry.data.Hash()});
  }
  return refusal;
}

// A later version may have more reasons.
Reason ReasonInRefusal(const Message& refusal) {
  for (const Reason known :
       {Reason::kNoLeader, Reason::kRejected, Reason::kNoSpace}) {
    if (refusal.commit == static_cast<uint64_t>(known)) return known;
  }
  return Reason::kBusy;
}

}  // namespace

void Forwarding::Mark(Message& proposal) {
  if (proposal.from != loop_.core().id()) return;
  const CallId newest = loop_.calls.MarkCopiesSent();
  // Beside members of etcd, messages stay exactly as theirs.
  if (!loop_.options.delivers_at_most_once || loop_.options.old_changes) return;
  proposal.index = newest;
  proposal.reject_hint = mark_;
}

void Forwarding::OnRefusal(const Message& refusal) {
  if (refusal.reject_hint != mark_) return;
  for (const Entry& entry : refusal.entries) {
    loop_.calls.RefuseCopy(entry.index, refusal.index, ReasonInRefusal(refusal),
                           std::string(refusal.context.view()));
  }
}

void Forwarding::Refuse(const Message& proposal, Reason reason,
                        std::string_view why) {
  if (proposal.reject_hint == 0 || !loop_.options.delivers_at_most_once) return;
  transport_.Send(RefusalOfProposal(
      proposal, Refused(reason, fmt::format("member {} refused the request: {}",
                                            loop_.core().id(), why))));
}

// An entry that cannot be written or applied would end the node.
bool Forwarding::Admits(const Message& proposal) {
  for (const Entry& entry : proposal.entries) {
    const bool is_command = entry.type == EntryType::kNormal;
    if (entry.data.size() > loop_.options.command_bytes_max ||
        (is_command && IsLibraryEntry(entry.data.view()))) {
      Refuse(proposal, Reason::kRejected, "it is too long or invalid");
      return false;
    }
    const Result<void> admitted =
        is_command ? admit_(entry.data) : Result<void>();
    if (!admitted) {
      Refuse(proposal, Reason::kNoSpace, admitted.error().Text());
      return false;
    }
  }
  return true;
}

void Forwarding::OnDropped(const Message& proposal) {
  if (loop_.core().role() != Role::kLeader) {
    return Refuse(proposal, Reason::kNoLeader, "it is not the leader");
  }
  Refuse(proposal, Reason::kBusy,
         "it is transferring leadership or has too many uncommitted entries");
}

void Forwarding::EndSupersededCalls() {
  if (!loop_.calls.has_copies()) return;
  const Term applied_term =
      loop_.core().log().TermAt(loop_.driver.applied()).value_or(0);
  loop_.calls.EndSupersededCopies(applied_term, [this](const Payload& data) {
    Announce(loop_.options.watcher, DriverInput::kCall);
    return admit_(data) && loop_.driver.node().Propose(data)
               ? loop_.core().term()
               : 0;
  });
}

}  // namespace raft
