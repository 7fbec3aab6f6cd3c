// Proposals that a follower forwards: their refusal, and a change of leader.
//
// Raft has no response to a proposal, so the loop adds one outside the core. A
// follower that can use it marks its kProp with its life in `reject_hint` and
// its newest call in `index`; other implementations ignore both. The refusal is
// a kReadIndexResp with `reject` and the same marks, the Reason in `commit`,
// the text in `context`, and an entry with the hash of each command as its
// index.
#include <fmt/format.h>

#include <string>
#include <string_view>

#include "raft/cluster/node/loop.h"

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

void Loop::MarkForwarded(Message& proposal) {
  if (proposal.from != core().id()) return;
  const CallId newest = calls_.MarkCopiesSent();
  // Beside members of etcd, messages stay exactly as theirs.
  if (!options_.delivers_at_most_once || options_.old_changes) return;
  proposal.index = newest;
  proposal.reject_hint = life_ | 1;
}

// An entry that cannot be written or applied ends the node. Strangers are heard
// for the sake of new leaders, who propose nothing to others.
void Loop::TakeForwarded(const Message& message) {
  if (core().tracker().progress().Find(message.from) == nullptr) return;
  if (message.type != MessageType::kProp) {
    if (message.reject_hint != (life_ | 1)) return;
    for (const Entry& entry : message.entries) {
      calls_.RefuseCopy(entry.index, message.index, ReasonInRefusal(message),
                        std::string(message.context.view()));
    }
    return;
  }
  const auto refuse = [&](Reason reason, std::string_view why) {
    if (message.reject_hint == 0 || !options_.delivers_at_most_once) return;
    transport_.Send(RefusalOfProposal(
        message,
        Refused(reason, fmt::format("member {} refused the request: {}",
                                    core().id(), why))));
  };
  for (const Entry& entry : message.entries) {
    const bool is_command = entry.type == EntryType::kNormal;
    if (entry.data.size() > options_.command_bytes_max ||
        (is_command && IsLibraryEntry(entry.data.view()))) {
      return refuse(Reason::kRejected, "it is too long or invalid");
    }
    const Result<void> admitted =
        is_command ? Admit(entry.data) : Result<void>();
    if (!admitted) return refuse(Reason::kNoSpace, admitted.error().Text());
  }
  commits_.NoteForwarded(message.from);
  contacts_[message.from].awaited_until =
      now_ + 2 * options_.config.election_tick;
  if (options_.watcher != nullptr) options_.watcher->Heard(message);
  const Result<void> stepped = driver_.node().Step(Message(message));
  if (stepped || stepped.error().code != ErrorCode::kProposalDropped) return;
  if (core().role() != Role::kLeader) {
    return refuse(Reason::kNoLeader, "it is not the leader");
  }
  refuse(Reason::kBusy,
         "it is transferring leadership or has too many uncommitted entries");
}

void Loop::EndSupersededCalls() {
  if (!calls_.has_copies()) return;
  const Term applied_term = core().log().TermAt(driver_.applied()).value_or(0);
  calls_.EndSupersededCopies(applied_term, [this](const Payload& data) {
    return Admit(data) && driver_.node().Propose(data) ? core().term() : 0;
  });
}

}  // namespace raft
