#include "harness/backends/node/checks/fact_observer.h"

#include "raft/transport/node_messages.h"
#include "raft/wire/conf_change_codec.h"

namespace harness::node_sim {
namespace {

// A DiskLog measures its free space every 100 ms.
constexpr std::chrono::milliseconds kSpaceIsStaleFor{250};

}  // namespace

void FactObserver::Observe() {
  ObserveDisk();
  if (driver_ == nullptr) return;
  const raft::Raft& core = driver_->node().core();
  const auto note = [this](Fact fact, bool holds) {
    run_.facts.Note(node_, fact, holds);
  };
  const std::pair leader(core.lead(), core.term());
  note(Fact::kLeaderChanged, std::exchange(leader_, leader) != leader);
  note(Fact::kTransferRequested, has_transfer_request_);
  note(Fact::kKnowsNoLeader, core.lead() == raft::kNone);
  const bool leads = core.role() == raft::Role::kLeader;
  note(Fact::kDoesNotLead, !leads);
  const raft::Index applied = driver_->applied();
  note(Fact::kHasAppliedNothing, applied == 0);
  if (const raft::Term forgotten = run_.member(node_).forgotten()) {
    note(Fact::kIsRefilling,
         core.log().TermAt(applied).value_or(0) <= forgotten);
  }
  if (!leads) return;
  note(Fact::kLeadsWithoutMembership,
       core.tracker().progress().Find(node_) == nullptr);
  note(Fact::kHasUnreadyPeer,
       MayHoldAChange() &&
           changes_.HasUnreadyPeer(core, core.config().election_tick));
  note(Fact::kIsTransferring, core.lead_transferee() != raft::kNone);
  note(Fact::kHasUncommittedBytes, core.uncommitted_size() > 0);
  note(Fact::kHasUnappliedEntries,
       core.log().LastIndex() > core.log().applied());
  note(core.tracker().voters().outgoing.empty() ? Fact::kIsNotJoint
                                                : Fact::kIsJoint,
       true);
}

bool FactObserver::MayHoldAChange() const {
  const uint64_t timeout = driver_->node().core().config().election_tick;
  return has_new_change_ ||
         (change_taken_at_ && ticks_ - *change_taken_at_ <= timeout + 1);
}

void FactObserver::ChangeArrived(const raft::ConfChangeV2& change) {
  if (!run_.settings.ChecksChanges()) return;
  run_.facts.Note(node_, Fact::kMayHoldAChange, MayHoldAChange());
  has_new_change_ = true;
  changes_.Arrived(change, driver_->node().core());
}

void FactObserver::ObserveDisk() {
  observed_at_ = executor_.Now();
  if (disk_.is_limited()) limited_at_ = observed_at_;
  run_.facts.Note(node_, Fact::kDiskIsLimited, limited_at_.has_value());
  const uint64_t failed = disk_.damage().failed_operations;
  run_.facts.Note(node_, Fact::kFileOperationFailed,
                  std::exchange(failed_operations_, failed) != failed);
}

void FactObserver::Delivered(const raft::Message& message) {
  Facts& facts = run_.facts;
  const raft::Raft& core = driver_->node().core();
  if (message.type == raft::MessageType::kTransferLeader) {
    has_transfer_request_ = true;
  } else if (message.type == raft::MessageType::kProp) {
    const raft::Entry& entry = message.entries.front();
    if (entry.type == raft::EntryType::kNormal) return;
    const auto change = raft::wire::DecodeConfChangeEntry(entry);
    if (change) ChangeArrived(*change);
  } else if (const auto receipts = raft::ReceiptsIn(message)) {
    for (const auto& receipt : receipts->appended) {
      facts.Note(node_, Fact::kReceiptWasLate,
                 receipt.index <= core.log().committed());
    }
  } else if (const auto refusal = raft::RefusalIn(message)) {
    const auto reason = static_cast<raft::Reason>(refusal->reason);
    refusals_[{message.from, reason}] = facts.Advance();
    facts.Note(node_, Fact::kPeerHadOtherTerm,
               run_.world->member(message.from).View().term != core.term());
  }
}

// The loop has run at `observed_at_`, and so has begun any check that was due.
void FactObserver::NoteIdle() {
  has_transfer_request_ = false;
  if (std::exchange(has_new_change_, false)) change_taken_at_ = ticks_;
  if (disk_.is_limited()) {
    limited_at_ = executor_.Now();
  } else if (limited_at_ && observed_at_ >= *limited_at_ + kSpaceIsStaleFor) {
    limited_at_.reset();
  }
}

bool FactObserver::KnowsAsVoter(raft::NodeId id) const {
  return driver_ != nullptr &&
         driver_->node().core().tracker().voters().Contains(id);
}

// The simulator does not know the limits of a workload's own log.
bool FactObserver::ExcusesSnapshot(Facts::Time time) const {
  const Facts& facts = run_.facts;
  return run_.workload.open_log != nullptr ||
         facts.HeldSince(time, node_, Fact::kSnapshotFunctionFailed) ||
         facts.HeldSince(time, node_, Fact::kFileOperationFailed) ||
         facts.HeldSince(time, node_, Fact::kDiskIsLimited);
}

}  // namespace harness::node_sim
