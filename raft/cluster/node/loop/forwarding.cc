// Raft has no response to a proposal, so the loop adds one outside the core. It
// uses fields that other implementations and earlier releases ignore;
// docs/contributing/formats.md lists them.
#include "raft/cluster/node/loop/forwarding.h"

#include <fmt/format.h>

#include <string>
#include <string_view>

#include "raft/cluster/node/identity_record.h"
#include "raft/core/read_only.h"

namespace raft {
namespace {

// In `reject_hint` of a heartbeat.
constexpr uint64_t kSendsReceipts = 1;
// More than a receipt takes in a message.
constexpr uint64_t kReceiptBytes = 32;

Message MarkedResponse(NodeId from, NodeId to, uint64_t mark) {
  return {.type = MessageType::kReadIndexResp,
          .reject = true,
          .to = to,
          .from = from,
          .reject_hint = mark};
}

// Followers before version 0.6.0 need the hashes.
Message RefusalOfProposal(const Message& proposal, uint64_t mark,
                          const Answer& why) {
  Message refusal = MarkedResponse(proposal.to, proposal.from, mark);
  refusal.index = proposal.index;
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

std::optional<Answer> RefusalOfLastChange(const Raft& leader) {
  if (leader.pending_conf_index() == leader.log().LastIndex()) return {};
  if (leader.pending_conf_index() > leader.log().applied()) {
    return Refused(Reason::kBusy, "another membership change is in progress");
  }
  return Refused(Reason::kRejected,
                 "the change does not fit the current membership");
}

// A call that is sent again may find this node as the leader.
void Forwarding::Await(ForwardedCalls::Attempt attempt) {
  const Raft& core = loop_.core();
  const bool leads = core.role() == Role::kLeader;
  const EntryId last = core.log().LastEntryId();
  attempt.term = core.term();
  attempt.after = {core.term(), last.term == core.term() ? last.index : 0};
  if (loop_.options.old_changes && !leads) calls_.ExpectNoReceipts(core.term());
  const uint64_t number = calls_.Add(std::move(attempt));
  if (leads) return calls_.OnReceipt(number, last.index);
  unsent_.push_back({mark_, number, core.term(), core.log().committed()});
}

// The core sends proposals in the order in which it took them.
void Forwarding::Mark(Message& proposal) {
  if (proposal.from != loop_.core().id() || unsent_.empty()) return;
  const ProposalStamp stamp = unsent_.front();
  unsent_.pop_front();
  const CallId newest = loop_.calls.MarkCopiesSent();
  // Beside members of etcd, messages stay exactly as theirs.
  if (loop_.options.old_changes) return;
  proposal.log_term = stamp.term;
  proposal.commit = stamp.number;
  proposal.context =
      Payload(fmt::format("{}{}", EncodePosition(stamp.run).view(),
                          EncodePosition(stamp.commit).view()));
  if (!loop_.options.delivers_at_most_once) return;
  // A leader before version 0.6.0 echoes these two in a refusal.
  proposal.index = newest;
  proposal.reject_hint = stamp.run + stamp.number;
}

std::optional<ProposalStamp> Forwarding::StampOf(
    const Message& proposal) const {
  constexpr size_t kWord = sizeof(uint64_t);
  const std::string_view words = proposal.context.view();
  if (words.size() != 2 * kWord || proposal.log_term == 0 ||
      proposal.entries.size() != 1 || loop_.options.old_changes) {
    return std::nullopt;
  }
  const auto word = [&](size_t at) {
    return DecodePosition(Payload(words.substr(at, kWord))).value_or(0);
  };
  return ProposalStamp{word(0), proposal.commit, proposal.log_term,
                       word(kWord)};
}

void Forwarding::OfferReceipts(Message& heartbeat) const {
  if (!loop_.options.old_changes) heartbeat.reject_hint = kSendsReceipts;
}

// A term has one leader, and lasts for one run of it.
void Forwarding::OnHeartbeat(const Message& heartbeat) {
  if ((heartbeat.reject_hint & kSendsReceipts) == 0) {
    calls_.ExpectNoReceipts(heartbeat.term);
  }
}

void Forwarding::OnResponse(const Message& response) {
  if (response.commit != 0) return OnRefusal(response);
  if (response.reject_hint != mark_) return;
  for (const Entry& receipt : response.entries) {
    calls_.OnReceipt(/*number=*/receipt.term, receipt.index);
  }
}

// Runs are random, so the mark of another one gives no number of this one.
void Forwarding::OnRefusal(const Message& refusal) {
  calls_.OnRefusal(
      refusal.reject_hint - mark_,
      Refused(ReasonInRefusal(refusal), std::string(refusal.context.view())));
}

// A refusal promises that no copy takes effect. That needs the filter of the
// proposal's term, or a transport without duplicates at both ends.
void Forwarding::Refuse(const Message& proposal, Reason reason,
                        std::string_view why) {
  const std::optional<ProposalStamp> stamp = StampOf(proposal);
  uint64_t mark =
      loop_.options.delivers_at_most_once ? proposal.reject_hint : 0;
  if (stamp && stamp->term == led_term_) mark = stamp->run + stamp->number;
  if (mark == 0) return;
  transport_.Send(RefusalOfProposal(
      proposal, mark,
      Refused(reason, fmt::format("member {} refused the request: {}",
                                  loop_.core().id(), why))));
}

void Forwarding::NoteLeadership() {
  const Raft& core = loop_.core();
  if (core.role() != Role::kLeader || core.term() == led_term_) return;
  led_term_ = core.term();
  duplicates_ = {};
}

bool Forwarding::IsFirstCopyInItsTerm(const Message& proposal,
                                      const ProposalStamp& stamp) {
  NoteLeadership();
  if (stamp.term == led_term_) {
    if (!duplicates_.IsFirstCopy(proposal.from, stamp)) return false;
    if (loop_.core().role() == Role::kLeader) return true;
  }
  Refuse(proposal, Reason::kNoLeader, "the leader has changed");
  return false;
}

void Forwarding::OnAppended(const Message& proposal) {
  const Raft& core = loop_.core();
  if (core.role() != Role::kLeader || proposal.entries.size() != 1) return;
  if (proposal.entries.front().type != EntryType::kNormal) {
    if (const std::optional<Answer> refusal = RefusalOfLastChange(core)) {
      return Refuse(proposal, refusal->reason, refusal->detail);
    }
  }
  const std::optional<ProposalStamp> stamp = StampOf(proposal);
  if (!stamp) return;
  EntryList& receipts = receipts_[{proposal.from, stamp->run}];
  receipts.push_back({.term = stamp->number, .index = core.log().LastIndex()});
  if (receipts.size() * kReceiptBytes >= core.config().max_size_per_message) {
    SendReceipts();
  }
}

void Forwarding::SendReceipts() {
  while (!receipts_.empty()) {
    auto receipts = receipts_.extract(receipts_.begin());
    const auto [to, run] = receipts.key();
    Message response = MarkedResponse(loop_.core().id(), to, run);
    response.entries = std::move(receipts.mapped());
    transport_.Send(std::move(response));
  }
  NoteLeadership();
}

// An entry that cannot be written or applied would end the node.
bool Forwarding::Admits(const Message& proposal) {
  const std::optional<ProposalStamp> stamp = StampOf(proposal);
  if (stamp && !IsFirstCopyInItsTerm(proposal, *stamp)) return false;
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
  if (calls_.empty()) return;
  const Term applied_term =
      loop_.core().log().TermAt(loop_.driver.applied()).value_or(0);
  const uint64_t timeout = loop_.options.config.election_tick;
  for (ForwardedCalls::Attempt& attempt : calls_.Tick(applied_term, timeout)) {
    attempt.repeated = true;
    Announce(loop_.options.watcher, DriverInput::kCall);
    if (admit_(attempt.data) && loop_.driver.node().Propose(attempt.data)) {
      Await(std::move(attempt));
    } else {
      calls_.Postpone(std::move(attempt));
    }
  }
}

}  // namespace raft
