#include "raft/cluster/node/loop/change_completion.h"

#include <algorithm>

#include "raft/cluster/node/watcher.h"
#include "raft/quorum/joint.h"

namespace raft {

bool ChangeCompletion::IsLeaving() const {
  const Configuration& members = loop_.core().tracker().configuration();
  const NodeId id = loop_.core().id();
  return Contains(members.voters.outgoing, id) &&
         !Contains(members.voters.incoming, id) &&
         !Contains(members.learners_next, id);
}

// A member that leaves may never see the end of the joint membership. Nothing
// can be learned beside members of etcd, or from a leader that does not count.
bool ChangeCompletion::IsComplete() const {
  const Index change = apply_.voters_changed_at();
  if (loop_.driver.applied() < change) return false;
  if (loop_.core().tracker().configuration().auto_leave)
    return IsLeaving() && complete_ > change;
  return complete_ >= change || loop_.options.old_changes ||
         (!leader_counts_ && !leads());
}

void ChangeCompletion::Await(CallId call, Answer answer) {
  if (IsComplete()) return loop_.calls.Give(call, std::move(answer));
  waiting_.emplace_back(call, std::move(answer));
}

void ChangeCompletion::AnnounceIn(Message& heartbeat) const {
  HeartbeatFields fields = HeartbeatFieldsIn(heartbeat);
  fields.completes_changes = !loop_.options.old_changes;
  SetFields(fields, heartbeat);
}

void ChangeCompletion::NoteApplied(NodeId member, Index index) {
  if (loop_.core().tracker().progress().Find(member) == nullptr) return;
  Index& applied = applied_[member];
  applied = std::max(applied, index);
}

void ChangeCompletion::OnMessage(const Message& message) {
  if (message.type == MessageType::kHeartbeat) {
    if (message.term >= loop_.core().term())
      leader_counts_ = HeartbeatFieldsIn(message).completes_changes;
  } else if (message.type == MessageType::kHeartbeatResp) {
    NoteApplied(message.from, ResponseFieldsIn(message).applied);
  } else if (const auto completion = CompletionIn(message)) {
    if (completion->is_response) {
      complete_ = std::max(complete_, completion->index);
    } else {
      NoteApplied(message.from, completion->index);
      asking_[message.from] = completion->index;
    }
  }
}

// The core proposes the end of a joint membership only when it applies an
// entry, and drops the proposal during a leadership transfer.
void ChangeCompletion::Tick() {
  const Raft& core = loop_.core();
  asking_.clear();
  asked_.reset();
  std::erase_if(applied_, [&](const auto& member) {
    return core.tracker().progress().Find(member.first) == nullptr;
  });
  std::erase_if(waiting_,
                [&](const auto& one) { return !loop_.calls.Has(one.first); });
  if (!leads() || !core.tracker().configuration().auto_leave ||
      core.log().applied() < core.log().LastIndex() ||
      core.lead_transferee() != kNone) {
    return;
  }
  Message leave = {.type = MessageType::kProp};
  leave.entries.push_back({.type = EntryType::kConfChangeV2});
  Announce(loop_.options.watcher, DriverInput::kCall, &leave);
  (void)loop_.driver.node().Step(std::move(leave));  // Or at the next tick.
}

// No entry after the last change alters the voters.
void ChangeCompletion::Count() {
  const Tracker& tracker = loop_.core().tracker();
  const Index change = apply_.voters_changed_at();
  if (tracker.configuration().auto_leave) return;
  const auto applied_by = [this](NodeId id) -> Index {
    if (id == loop_.core().id()) return loop_.driver.applied();
    const auto found = applied_.find(id);
    return found == applied_.end() ? 0 : found->second;
  };
  if (complete_ >= change ||
      (leads() && CommittedIndex(tracker.voters(), applied_by) >= change)) {
    complete_ = std::max({complete_, change, loop_.driver.applied()});
  }
}

// A removed member gets no heartbeats, and so may not know the leader.
void ChangeCompletion::Ask() {
  const Raft& core = loop_.core();
  const Index change = apply_.voters_changed_at();
  const bool stays =
      core.tracker().progress().Find(core.id()) != nullptr && !IsLeaving();
  const std::pair request(change, stays ? core.lead() : kNone);
  if (leads() || loop_.options.old_changes || complete_ >= change ||
      loop_.driver.applied() < change ||
      std::exchange(asked_, request) == request) {
    return;
  }
  if (stays) return Send({.index = change}, core.lead());
  for (const NodeId voter : core.tracker().voters().incoming)
    Send({.index = change}, voter);
}

void ChangeCompletion::Send(const CompletionMessage& message, NodeId to) {
  if (to == kNone) return;
  transport_.Send(MessageOfCompletion(message, loop_.core().id(), to));
}

void ChangeCompletion::Work() {
  Count();
  std::erase_if(asking_, [this](const auto& request) {
    if (request.second > complete_) return false;
    Send({.index = complete_, .is_response = true}, request.first);
    return true;
  });
  if (!IsComplete()) return Ask();
  for (auto& [call, answer] : std::exchange(waiting_, {}))
    loop_.calls.Give(call, std::move(answer));
}

}  // namespace raft
