#include "harness/backends/node/checks/fact_observer.h"

#include <algorithm>
#include <utility>

#include "raft/transport/node_messages.h"
#include "raft/wire/conf_change_codec.h"

namespace harness::node_sim {
namespace {

// A DiskLog measures its free space every 100 ms.
constexpr std::chrono::milliseconds kSpaceIsStaleFor{250};

}  // namespace

FactObserver::FactObserver(RunState& run, raft::NodeId node,
                           const NodeDisk& disk, SimExecutor& executor)
    : run_(run),
      node_(node),
      disk_(disk),
      executor_(executor),
      process_(run.facts, node, [&run](invariants::Violation violation) {
        run.events.Report(std::move(violation));
      }) {}

void FactObserver::Observe() {
  ObserveDisk();
  if (process_.driver() == nullptr) return;
  Facts& facts = run_.facts;
  facts.Note(node_, Fact::kTransferRequested, has_transfer_request_);
  process_.Observe();
  if (const raft::Term forgotten = run_.member(node_).forgotten()) {
    const raft::Index applied = process_.driver()->applied();
    facts.Note(node_, Fact::kIsRefilling,
               core().log().TermAt(applied).value_or(0) <= forgotten);
  }
  // A change also waits for the transfer that it has begun.
  has_new_change_ |=
      core().lead_transferee() != raft::kNone && MayHoldAChange();
  facts.Note(node_, Fact::kHasUnreadyPeer,
             MayHoldAChange() && changes_.HasUnreadyPeer(
                                     core(), core().config().election_tick));
}

void FactObserver::CountTick() {
  process_.CountTick();
  changes_.CountTick();
}

void FactObserver::Rested() {
  process_.Rested(std::ranges::none_of(kWorkers, [this](WorkerId worker) {
    return executor_.queued(worker) > 0 || executor_.IsSuspended(worker);
  }));
}

bool FactObserver::MayHoldAChange() const {
  const uint64_t timeout = core().config().election_tick;
  return has_new_change_ ||
         (change_taken_at_ && loop_ticks_ - *change_taken_at_ <= timeout + 1);
}

void FactObserver::ChangeArrived(const raft::ConfChangeV2& change) {
  const bool may_take_vote =
      change.changes.empty() ||
      std::ranges::any_of(change.changes, [this](const auto& one) {
        return one.node_id == node_ &&
               (one.type == raft::ConfChangeType::kRemoveNode ||
                one.type == raft::ConfChangeType::kAddLearnerNode);
      });
  if (may_take_vote) run_.facts.RequestTransfer(node_);
  run_.facts.Note(node_, Fact::kMayHoldAChange, MayHoldAChange());
  has_new_change_ = true;
  changes_.Arrived(change, core());
}

void FactObserver::ObserveDisk() {
  observed_at_ = executor_.Now();
  if (disk_.is_limited()) {
    limited_at_ = observed_at_;
    was_limited_ = true;
  }
  // The simulator does not know the limits of a workload's own log.
  run_.facts.Note(node_, Fact::kDiskIsLimited,
                  limited_at_ || run_.workload.open_log != nullptr);
  const uint64_t failed = disk_.damage().failed_operations;
  run_.facts.Note(node_, Fact::kFileOperationFailed,
                  std::exchange(failed_operations_, failed) != failed);
}

void FactObserver::Delivered(const raft::Message& message) {
  process_.Delivered(message);
  if (message.type == raft::MessageType::kTransferLeader) {
    has_transfer_request_ = true;
  } else if (message.type == raft::MessageType::kProp) {
    const raft::Entry& entry = message.entries.front();
    if (entry.type == raft::EntryType::kNormal) return;
    const auto change = raft::wire::DecodeConfChangeEntry(entry);
    if (change) ChangeArrived(*change);
  } else if (const auto refusal = raft::RefusalIn(message)) {
    // A change then waits for the next leader.
    if ((has_new_change_ || change_taken_at_) &&
        refusal->reason == std::to_underlying(raft::Reason::kNoLeader)) {
      run_.facts.Note(node_, Fact::kMayHoldAChange, MayHoldAChange());
      has_new_change_ = true;
      run_.call_entries.RefusalArrived(node_);
    }
    run_.facts.Note(
        node_, Fact::kPeerHadOtherTerm,
        run_.world->member(message.from).View().term != core().term());
  }
}

// The loop has run at `observed_at_`, and so has begun any check that was due.
void FactObserver::NoteIdle() {
  has_transfer_request_ = false;
  if (std::exchange(idle_at_tick_, ticks()) != ticks()) ++loop_ticks_;
  if (std::exchange(has_new_change_, false)) change_taken_at_ = loop_ticks_;
  // A check behind queued writes does not measure the room, so the time counts
  // from the first idle moment without the limit.
  if (std::exchange(was_limited_, disk_.is_limited()) || was_limited_) {
    limited_at_ = executor_.Now();
  } else if (limited_at_ && observed_at_ >= *limited_at_ + kSpaceIsStaleFor) {
    limited_at_.reset();
  }
}

bool FactObserver::KnowsAsVoter(raft::NodeId id) const {
  return process_.driver() != nullptr && core().tracker().voters().Contains(id);
}

bool FactObserver::ExcusesSnapshot(Facts::Time time) const {
  return run_.workload.open_log != nullptr ||
         HasCause(causes::Cost::kRejected,
                  {.facts = run_.facts,
                   .node = node_,
                   .since = time,
                   .request = {.kind = causes::CallKind::kSnapshot}});
}

}  // namespace harness::node_sim
