#include "harness/backends/node/node_member.h"

#include <algorithm>
#include <memory>

#include "harness/action/named/node_faults.h"
#include "harness/backends/node/node_disk.h"

namespace harness::node_sim {

NodeMember::NodeMember(const Setup& setup, raft::NodeId id)
    : DrivenMember(setup, id, Disk(setup, id, raft::MemoryStorage())) {
  shown_membership_ = std::make_shared<raft::ConfState>();
}

void NodeMember::Freeze() {
  if (!up() || (driver_ && shown_driver_ == &*driver_)) return;
  shown_driver_ = &driver_.emplace(driver(), disk_.node_storage());
}

void NodeMember::Start(const raft::Driver& driver) {
  Follow(driver);
  up_ = true;
  shown_membership_ = std::make_shared<raft::ConfState>(membership());
}

void NodeMember::GoDown() {
  if (!up()) return;
  promise_left_ = memory_.promise;
  up_ = false;
  shown_driver_ = nullptr;
  handed_out_ = {};
  last_handed_out_change_ = missed_ticks_ = 0;
  list_.clear();
}

void NodeMember::SetWork(bool take, bool sync, bool hear, bool apply) {
  work_ = (take ? kTake : 0) | (sync ? kSync : 0) | (hear ? kHear : 0) |
          (apply ? kApply : 0);
}

// The action `timeout` ends early when the node campaigns.
uint64_t NodeMember::TicksToTimeout() const {
  const uint64_t longest = up() ? 2 * setup_.election_tick : 0;
  return setup_.max_skew == 0 ? longest : std::min(longest, setup_.max_skew);
}

uint64_t NodeMember::crash_options() const {
  return up() || unsynced_ ? NodeDisk::kPowerCuts : 1;
}

uint64_t NodeMember::fail_options() const { return up() ? kGroupOptions : 1; }

// Without the data of snapshots, which a state machine may write in any order.
// The ghost state has the entries.
void NodeMember::AddTo(raft::Fingerprint& fingerprint) const {
  const invariants::NodeView view = View();
  const invariants::DurableView durable = Durable();
  for (const uint64_t word :
       {view.term, view.vote, view.lead, view.commit, view.applied,
        view.first_index, view.last_index, view.election_elapsed, durable.term,
        durable.last_index, uint64_t{list_.size()},
        static_cast<uint64_t>(view.role), static_cast<uint64_t>(work_)}) {
    fingerprint.Add(word);
  }
  if (calls_ != 0) fingerprint.Add(calls_);
  memory_.AddTo(fingerprint);
}

}  // namespace harness::node_sim
