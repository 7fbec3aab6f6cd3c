#include "raft/cluster/node/loop/leadership_transfers.h"

#include <fmt/format.h>

namespace raft {

bool LeadershipTransfers::IsUnfit(NodeId peer) const {
  const auto record = loop_.peers->find(peer);
  if (loop_.core().role() != Role::kLeader || record == loop_.peers->end())
    return false;
  if (health_.IsSick(peer)) return true;
  const loop_state::LastTime& kept_up = record->second.kept_up;
  return kept_up.tick &&
         !kept_up.IsWithin(loop_.options.config.election_tick + 1, loop_.now);
}

void LeadershipTransfers::OnResponse(NodeId peer) {
  const Progress* const progress = loop_.core().tracker().progress().Find(peer);
  if (progress == nullptr) return;
  loop_state::PeerRecord& record = (*loop_.peers)[peer];
  if (progress->match < record.commit_to_reach) return;
  record.kept_up = {loop_.now};
  record.commit_to_reach = loop_.core().log().committed();
}

// A new leader assumes that every peer has just kept up.
void LeadershipTransfers::Tick() {
  const Raft& core = loop_.core();
  if (core.role() != Role::kLeader) {
    for (auto& [id, peer] : *loop_.peers) {
      peer.kept_up = {};
      peer.commit_to_reach = 0;
    }
    return;
  }
  for (const auto& [id, progress] : core.tracker().progress()) {
    if (id == core.id()) continue;
    loop_state::PeerRecord& peer = (*loop_.peers)[id];
    const uint64_t since = peer.kept_up.tick.value_or(loop_.now - 1);
    peer.kept_up = {since};
    if ((loop_.now - since) % core.config().election_tick == 0) {
      peer.commit_to_reach = core.log().committed();
    }
  }
}

void LeadershipTransfers::Request(NodeId to, CallId call) {
  const Transfer transfer = {to, call, loop_.now};
  std::erase_if(waiting_, [&](const Transfer& earlier) {
    if (earlier.to == to) return earlier.call == 0;
    loop_.calls.Give(earlier.call, Refused(Reason::kOvertaken,
                                           "another transfer was requested"));
    return true;
  });
  if (!IsUnfit(to)) return Begin(transfer);
  waiting_.push_back(transfer);
}

void LeadershipTransfers::Begin(const Transfer& transfer) {
  begun_.push_back(transfer);
  if (loop_.core().lead() == transfer.to) return;
  Announce(loop_.options.watcher, DriverInput::kCall);
  loop_.driver.node().TransferLeader(transfer.to);
}

void LeadershipTransfers::BeginWaiting() {
  std::erase_if(waiting_, [this](const Transfer& transfer) {
    if (loop_.core().role() != Role::kLeader) {
      loop_.calls.Give(transfer.call,
                       Refused(Reason::kNoLeader, "the leader has changed"));
    } else if (!IsUnfit(transfer.to)) {
      Begin(transfer);
    } else if (loop_.now - transfer.requested_tick >=
               loop_.options.config.election_tick) {
      loop_.calls.Give(
          transfer.call,
          Refused(Reason::kRejected,
                  fmt::format("member {} {}", transfer.to,
                              health_.IsSick(transfer.to)
                                  ? "has a slow or full disk, or is stalled"
                                  : "does not respond, or lags too far")));
    } else {
      return transfer.call != 0 && !loop_.calls.Has(transfer.call);
    }
    return true;
  });
}

void LeadershipTransfers::EndFinished() {
  const Raft& core = loop_.core();
  std::erase_if(begun_, [&](const Transfer& transfer) {
    if (core.lead() == transfer.to) {
      loop_.calls.Give(transfer.call, {.outcome = Outcome::kApplied,
                                       .place = {core.term(), 0}});
    } else if (core.role() == Role::kLeader &&
               core.lead_transferee() != transfer.to) {
      loop_.calls.Fail(
          transfer.call, Reason::kDeadline,
          "the leadership transfer did not finish within an election timeout");
    }
    return !loop_.calls.Has(transfer.call);
  });
}

}  // namespace raft
