#include "raft/cluster/node/loop/leadership_transfers.h"

#include <fmt/format.h>

namespace raft {

bool LeadershipTransfers::Lags(NodeId peer) const {
  const auto lag = lags_.find(peer);
  return loop_.core().role() == Role::kLeader && lag != lags_.end() &&
         lag->second.ticks > loop_.options.config.election_tick;
}

void LeadershipTransfers::OnResponse(NodeId peer) {
  const Progress* const progress = loop_.core().tracker().progress().Find(peer);
  if (progress == nullptr || progress->match < lags_[peer].commit) return;
  lags_[peer] = {.commit = loop_.core().log().committed()};
}

void LeadershipTransfers::Tick() {
  const Raft& core = loop_.core();
  if (core.role() != Role::kLeader) return lags_.clear();
  for (const auto& [id, progress] : core.tracker().progress()) {
    if (id == core.id()) continue;
    Lag& lag = lags_[id];
    if (++lag.ticks % core.config().election_tick == 0) {
      lag.commit = core.log().committed();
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
  if (!Lags(to)) return Begin(transfer);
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
    } else if (!Lags(transfer.to)) {
      Begin(transfer);
    } else if (loop_.now - transfer.requested_tick >=
               loop_.options.config.election_tick) {
      loop_.calls.Give(
          transfer.call,
          Refused(Reason::kRejected,
                  fmt::format("member {} does not respond, or lags too far",
                              transfer.to)));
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
