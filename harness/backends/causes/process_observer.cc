#include "harness/backends/causes/process_observer.h"

#include <fmt/format.h>

#include <algorithm>

#include "raft/transport/node_messages.h"

namespace harness::causes {
namespace {

using raft::MessageType;

// The documented times, in election timeouts.
constexpr uint64_t kCampaignTimeouts = 2;
constexpr uint64_t kSilenceTimeouts = 2;
constexpr uint64_t kStallTimeouts = 3;
constexpr uint64_t kChunkReplyTimeouts = 3;
constexpr uint64_t kUnfitTimeouts = 10;

// A later version may have more reasons.
PeerFact RefusalFor(raft::Reason reason) {
  if (reason == raft::Reason::kNoLeader) return PeerFact::kRefusedAsNoLeader;
  if (reason == raft::Reason::kRejected) return PeerFact::kRefusedAsInvalid;
  return reason == raft::Reason::kNoSpace ? PeerFact::kRefusedForSpace
                                          : PeerFact::kRefusedAsBusy;
}

}  // namespace

void ProcessObserver::Configure(const raft::NodeOptions& options) {
  forwards_ = !options.config.disable_proposal_forwarding;
  uncommitted_bytes_max_ = options.config.max_uncommitted_entries_size;
  command_bytes_max_ = options.command_bytes_max;
  log_kept_max_ = options.log_kept_max;
  // No run writes as many bytes as the default keeps.
  limits_log_bytes_ =
      options.log_kept_bytes_max < raft::NodeOptions().log_kept_bytes_max;
}

Evidence ProcessObserver::Now(raft::NodeId peer) {
  const Facts::Time now = facts_.Advance();
  if (driver_ != nullptr) NoteStates();
  return {facts_, node_, now, peer, started_};
}

void ProcessObserver::NoteStates() {
  const raft::Raft& raft = core();
  const bool leads = raft.role() == raft::Role::kLeader;
  Note(leads ? Fact::kLeads : Fact::kDoesNotLead);
  Note(Fact::kKnowsNoLeader, raft.lead() == raft::kNone);
  Note(Fact::kHasAppliedNothing, driver_->applied() == 0);
  Note(Fact::kIsStalled,
       ticks_ + 1 >= kept_up_tick_ + (kStallTimeouts * timeout()));
  Note(Fact::kIsSlow, ticks_ + 1 >= kept_up_tick_ + timeout());
  Note(Fact::kHeardOfLowSpace, !low_on_space_.empty());
  Note(Fact::kSendsSnapshot, sending_tick_ && ticks_ <= *sending_tick_ + 1);
  Note(Fact::kReceivesSnapshot, !arrivals_.empty());
  if (!leads) {
    Note(Fact::kMayNotForward, !forwards_);
    Note(Fact::kIsNoVoter, !raft.tracker().voters().Contains(node_));
    Note(Fact::kHasEntriesToApply,
         raft.log().committed() > raft.log().applied());
    Note(Fact::kKeepsAPromise, raft.config().earlier_promise >= ticks_ &&
                                   raft.config().earlier_promise > 0);
    Note(Fact::kOutranAPeer, outran_in_ == raft.term());
    Note(Fact::kWasSlowLately, ticks_ < slow_until_tick_);
    return;
  }
  Note(Fact::kLeadsWithoutMembership,
       raft.tracker().progress().Find(node_) == nullptr);
  Note(Fact::kIsTransferring, raft.lead_transferee() != raft::kNone);
  const uint64_t uncommitted = raft.uncommitted_size();
  Note(Fact::kUncommittedBytesAtLimit,
       uncommitted > 0 && uncommitted_bytes_max_ != 0 &&
           uncommitted + command_bytes_max_ > uncommitted_bytes_max_);
  Note(Fact::kHasUnappliedEntries,
       raft.log().LastIndex() > raft.log().applied());
  Note(raft.tracker().voters().outgoing.empty() ? Fact::kIsNotJoint
                                                : Fact::kIsJoint);
}

void ProcessObserver::Observe() {
  if (driver_ == nullptr) return;
  const std::pair leader(core().lead(), core().term());
  const bool is_same_term = leader_.second == leader.second;
  const bool has_changed = std::exchange(leader_, leader) != leader;
  const raft::Role before = std::exchange(role_, core().role());
  if (has_changed || before != role_) {
    RestartWait();
    followers_.clear();
    transferee_ = raft::kNone;
    first_ = 0;
  }
  Note(Fact::kLeaderChanged, has_changed);
  // A leader that cannot replicate lets the others campaign first.
  const bool has_stepped_down =
      is_same_term && before == raft::Role::kLeader && before != role_;
  if (has_stepped_down || ticks_ + 1 >= kept_up_tick_ + timeout())
    slow_until_tick_ = ticks_ + (kUnfitTimeouts * timeout()) + 2;
  if (role_ == raft::Role::kLeader) ObserveLeader();
  NoteStates();
}

void ProcessObserver::ObserveLeader() {
  const auto& members = core().tracker().progress();
  std::erase_if(followers_, [&](const auto& one) {
    return members.Find(one.first) == nullptr;
  });
  for (const auto& [id, progress] : members) {
    if (id != node_) followers_.try_emplace(id, Follower{ticks_, {}});
    if (progress.state == raft::ProgressState::kSnapshot &&
        shipments_[id].has_chunks)
      sending_tick_ = ticks_;
  }
  const raft::Index before = std::exchange(first_, core().log().FirstIndex());
  if (before != 0 && first_ > before) CheckCompaction(before);
  const raft::NodeId to = core().lead_transferee();
  if (std::exchange(transferee_, to) == to || to == raft::kNone) return;
  const Evidence evidence = Now();
  facts_.BeginTransfer(node_);
  if (HasCause(Cost::kTransfer, evidence)) return;
  report_(WithoutCause(
      Cost::kTransfer,
      fmt::format("leader {} begins a transfer to node {}", node_, to)));
}

void ProcessObserver::CheckCompaction(raft::Index before) {
  for (const auto& [id, follower] : followers_) {
    const raft::Index next =
        std::max(follower.acknowledged, shipments_[id].index) + 1;
    if (follower.is_in_doubt || next < before || next >= first_) continue;
    const Evidence evidence = Now(id);
    Note(Fact::kKeptLogAtLimit,
         limits_log_bytes_ || driver_->applied() + 1 - first_ >= log_kept_max_);
    facts_.Note(node_, id, PeerFact::kIsSilent,
                !follower.heard_tick ||
                    ticks_ + 1 >=
                        *follower.heard_tick + (kSilenceTimeouts * timeout()));
    if (HasCause(Cost::kDroppedEntries, evidence)) continue;
    report_(WithoutCause(
        Cost::kDroppedEntries,
        fmt::format("leader {} drops its log before index {}, although node {} "
                    "needs index {}",
                    node_, first_, id, next)));
  }
}

void ProcessObserver::CountTick() {
  ++ticks_;
  std::erase_if(arrivals_, [](const auto& one) { return one.second.is_over; });
}

void ProcessObserver::Heard(const raft::Message& message) {
  RestartWait();
  const MessageType type = message.type;
  const raft::Term term = core().term();
  Note(Fact::kWasToldToCampaign, type == MessageType::kTimeoutNow);
  if (((type == MessageType::kVote || type == MessageType::kPreVote) &&
       message.term <= term) ||
      ((type == MessageType::kApp || type == MessageType::kHeartbeat) &&
       message.term < term)) {
    outran_in_ = term;
  }
  if (type == MessageType::kHeartbeatResp || type == MessageType::kVoteResp)
    NoteSpace(message);
  const auto found = followers_.find(message.from);
  if (found == followers_.end() || message.term != term ||
      (type != MessageType::kAppResp && type != MessageType::kHeartbeatResp)) {
    return;
  }
  Follower& follower = found->second;
  follower.heard_tick = ticks_;
  if (type != MessageType::kAppResp) return;
  // A leader cannot tell a delayed response from one to its snapshot.
  const raft::Index shipped = std::max(shipments_[message.from].index, first_);
  facts_.Note(node_, message.from, PeerFact::kMissedASnapshot,
              message.reject || message.index < shipped);
  if (message.reject) {
    follower.Doubt();
  } else if (message.index > follower.acknowledged) {
    follower.acknowledged = message.index;
    follower.is_in_doubt = false;
  }
}

void ProcessObserver::NoteSpace(const raft::Message& response) {
  const uint64_t condition = response.type == MessageType::kVoteResp
                                 ? raft::ConditionInVote(response)
                                 : raft::ResponseFieldsIn(response).condition;
  if ((condition & raft::MemberCondition::kLowOnSpace) != 0 &&
      facts_.HeldSince(1, response.from, Fact::kDiskIsLimited)) {
    low_on_space_.insert(response.from);
  } else if (response.term == core().term() &&
             (response.type == MessageType::kVoteResp ||
              core().role() == raft::Role::kLeader)) {
    low_on_space_.erase(response.from);
  }
}

void ProcessObserver::Said(const raft::Message& message) {
  if (message.type == MessageType::kPreVote) RestartWait();
  if (message.type == MessageType::kSnap) CheckSnapshot(message);
}

// The core has made the message in this round, before the newest responses.
void ProcessObserver::CheckSnapshot(const raft::Message& message) {
  const raft::NodeId to = message.to;
  const raft::Index index = message.snapshot->index;
  Evidence evidence = Now(to);
  const Shipment last =
      std::exchange(shipments_[to], {message.term, index, ticks_, kept_up_at_});
  const auto follower = followers_.find(to);
  if (follower == followers_.end() || message.term != core().term()) return;
  const raft::Index acknowledged = follower->second.acknowledged_at_rest;
  const raft::Index first = core().log().FirstIndex();
  facts_.Note(node_, to, PeerFact::kLacksDroppedEntries,
              acknowledged + 1 < first);
  if (!HasCause(Cost::kSnapshot, evidence)) {
    return report_(WithoutCause(
        Cost::kSnapshot,
        fmt::format("leader {} has the entries from index {} on, and sends a "
                    "snapshot to node {} after it has acknowledged index {}",
                    node_, first, to, acknowledged)));
  }
  // An attempt that has found its file damaged or replaced has sent nothing.
  if (last.term != message.term || last.index != index || !last.was_sent)
    return;
  facts_.Note(node_, to, PeerFact::kMissedASnapshot,
              ticks_ >= last.tick + (kChunkReplyTimeouts * timeout()));
  evidence.since = last.time;
  if (HasCause(Cost::kRepeatedSnapshot, evidence)) return;
  report_(WithoutCause(
      Cost::kRepeatedSnapshot,
      fmt::format("leader {} sends node {} the snapshot at index {} again",
                  node_, to, index)));
}

void ProcessObserver::Wrote(const raft::SnapshotPtr& snapshot) {
  Note(Fact::kInstalledSnapshot, snapshot != nullptr);
  Note(Fact::kMembershipChanged, snapshot != nullptr);
}

// One change may remove a member and add it again.
void ProcessObserver::HandedOut(const raft::Batch& batch) {
  if (!batch.change) return;
  Note(Fact::kMembershipChanged);
  for (auto& [id, follower] : followers_) {
    follower.Doubt();
    facts_.Note(node_, id, PeerFact::kMissedASnapshot);
  }
}

void ProcessObserver::Rested(bool keeps_up) {
  if (driver_ == nullptr || driver_->halted()) return;
  for (auto& [id, follower] : followers_) {
    if (!follower.is_in_doubt)
      follower.acknowledged_at_rest = follower.acknowledged;
  }
  role_ == raft::Role::kLeader ? CheckHeartbeats() : CheckWaitForLeader();
  if (!keeps_up) return;
  kept_up_tick_ = ticks_;
  kept_up_at_ = facts_.Advance();
  // A snapshot that the core has accepted is committed, and stays until it is
  // applied.
  for (auto& [index, arrival] : arrivals_) {
    arrival.is_over =
        index <= core().log().applied() ||
        (arrival.term < core().term() && index > core().log().committed());
  }
}

void ProcessObserver::CheckHeartbeats() {
  const uint64_t interval = core().config().heartbeat_tick;
  for (auto& [id, follower] : followers_) {
    const uint64_t silence = ticks_ - follower.heartbeat_tick;
    if (silence <= interval || HasCause(Cost::kNoHeartbeat, Now(id))) continue;
    follower.heartbeat_tick = ticks_;
    report_(WithoutCause(
        Cost::kNoHeartbeat,
        fmt::format("leader {} has a heartbeat interval of {} ticks, and has "
                    "given its transport none for node {} in {} ticks",
                    node_, interval, id, silence)));
  }
}

void ProcessObserver::CheckWaitForLeader() {
  const auto [tick, time] = wait_;
  if (ticks_ - tick <= kCampaignTimeouts * timeout()) return;
  RestartWait();
  if (HasCause(Cost::kNoCampaign, {facts_, node_, time, raft::kNone, started_}))
    return;
  report_(WithoutCause(
      Cost::kNoCampaign,
      fmt::format("node {} has an election timeout of {} ticks, and has waited "
                  "for {} without a message or a campaign",
                  node_, timeout(), ticks_ - tick)));
}

void ProcessObserver::Sent(const raft::Message& message) {
  if (message.type == MessageType::kSnap) {
    Shipment& shipment = shipments_[message.to];
    shipment.was_sent = true;
    shipment.has_chunks = message.snapshot == nullptr;
    if (shipment.has_chunks) sending_tick_ = ticks_;
  }
  if (message.type != MessageType::kHeartbeat) return;
  const auto found = followers_.find(message.to);
  if (found != followers_.end()) found->second.heartbeat_tick = ticks_;
}

void ProcessObserver::Delivered(const raft::Message& message) {
  if (driver_ == nullptr) return;
  if (message.type == MessageType::kTransferLeader) {
    facts_.RequestTransfer(node_);
    Note(Fact::kTransferRequested);
  } else if (const auto chunk = raft::ChunkIn(message)) {
    Arrival& arrival = arrivals_[chunk->id.end.index];
    arrival = {.term = std::max(arrival.term, chunk->id.term)};
  } else if (message.type == MessageType::kSnap && message.snapshot) {
    Arrival& arrival = arrivals_[message.snapshot->index];
    arrival = {.term = std::max(arrival.term, message.term)};
  } else if (const auto reply = raft::ChunkReplyIn(message)) {
    if (reply->kind == raft::ChunkReply::Kind::kDamaged)
      SnapshotWasLost(message.from);
  } else if (const auto receipts = raft::ReceiptsIn(message)) {
    for (const auto& receipt : receipts->appended)
      Note(Fact::kReceiptWasLate, receipt.index <= core().log().committed());
  } else if (const auto refusal = raft::RefusalIn(message)) {
    facts_.Note(node_, message.from,
                RefusalFor(static_cast<raft::Reason>(refusal->reason)));
  }
}

void ProcessObserver::SnapshotWasLost(raft::NodeId to) {
  facts_.Note(node_, to, PeerFact::kMissedASnapshot);
}

}  // namespace harness::causes
