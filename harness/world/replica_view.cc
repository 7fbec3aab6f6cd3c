// What can be seen of a replica beyond driven_member.h; what it does is in
// replica.cc.
#include "harness/world/replica.h"

namespace harness {

uint64_t Replica::TicksToTimeout() const {
  if (!up()) return 0;
  const raft::Raft& core = driver_->node().core();
  const uint64_t timeout = core.role() == raft::Role::kLeader
                               ? setup_.election_tick
                               : core.drawn_election_timeout();
  return timeout > core.election_elapsed() ? timeout - core.election_elapsed()
                                           : 1;
}

uint64_t Replica::TicksToBeat() const {
  if (!leads()) return 0;
  const raft::Raft& core = driver_->node().core();
  return setup_.heartbeat_tick > core.heartbeat_elapsed()
             ? setup_.heartbeat_tick - core.heartbeat_elapsed()
             : 1;
}

bool Replica::IsShownTruly() const {
  if (!up()) return work_ == 0;
  return work_ == FindWork() && *shown_membership_ == membership();
}

int Replica::FindWork() const {
  return (driver_->CanTake() ? kTake : 0) | (driver_->CanSync() ? kSync : 0) |
         (driver_->CanHear() ? kHear : 0) |
         (driver_->CanFinishApplying() || driver_->CanApply() ? kApply : 0);
}

uint64_t Replica::StateHash() const {
  raft::Fingerprint fingerprint;
  store_.AddTo(fingerprint);
  fingerprint.Add(last_change_);
  if (sessions_) sessions_->AddTo(fingerprint);
  return fingerprint.Get() | 1;
}

void Replica::AddTo(raft::Fingerprint& fingerprint) const {
  fingerprint.AddId(id_);
  fingerprint.Add(uint64_t{up()} | uint64_t{broken()} << 1 |
                  uint64_t{disk_.failing()} << 2);
  disk_.AddTo(fingerprint);
  store_.AddTo(fingerprint);
  fingerprint.Add(last_change_);
  if (sessions_) sessions_->AddTo(fingerprint);
  memory_.AddTo(fingerprint);
  if (driver_) driver_->AddTo(fingerprint);
  for (const HandedOut::Batch& batch : handed_out_.batches) {
    fingerprint.Add(batch.entries.size());
  }
}

}  // namespace harness
