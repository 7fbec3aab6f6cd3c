// The cycle of a Ready: whether there is one, handing it out, and Advance.
#include <optional>
#include <utility>
#include <vector>

#include "raft/base/check.h"
#include "raft/base/inlining.h"
#include "raft/raw_node.h"
#include "raft/wire/encoded_size.h"

namespace raft {
namespace {

// Replaces `taken` by what is in `queue`, which gets the memory.
template <typename T>
RAFT_INLINE void TakeAll(std::vector<T>& queue, std::vector<T>& taken) {
  if (!taken.empty()) taken.clear();
  if (!queue.empty()) taken.swap(queue);
}

// Moves the messages of `queue` behind those of `own`, if they are for `self`,
// or of `others`. A leader's are nearly always all own, and a follower's none.
RAFT_INLINE void Divide(std::vector<Message>& queue, NodeId self,
                        std::vector<Message>& own,
                        std::vector<Message>& others) {
  if (queue.empty()) return;
  const NodeId to = queue.front().to;
  auto unlike = queue.begin() + 1;
  while (unlike != queue.end() && unlike->to == to) ++unlike;
  auto& target = to == self ? own : others;
  if (unlike == queue.end() && target.empty()) [[likely]]
    return target.swap(queue);
  for (Message& message : queue) {
    (message.to == self ? own : others).push_back(std::move(message));
  }
  queue.clear();
}

}  // namespace

RAFT_INLINE bool RawNode::HasReady() const {
#ifndef NDEBUG
  // Unlike other checks this one would cost all that is gained.
  RAFT_CHECK(touched_ || !HasWork(),
             "{:x} has work that HasReady does not report", raft_.id());
#endif
  return touched_ && HasWork();
}

RAFT_INLINE bool RawNode::HasWork() const {
  if (failure() != nullptr) return false;
  const RaftLog& log = raft_.log();
  return !raft_.messages_after_append().empty() || !raft_.messages().empty() ||
         !log.NextUnstableEntries().empty() ||
         log.HasNextCommitted(/*allow_unstable=*/!async()) ||
         raft_.hard_state() != accepted_hard_state_ ||
         log.unstable().NextSnapshot() != nullptr ||
         raft_.soft_state() != accepted_soft_state_ ||
         !raft_.read_states().empty();
}

RAFT_INLINE void RawNode::TakeReady(Ready& ready) {
  guard_.Run([&] { FillReady(ready); });
  if (failure()) [[unlikely]]
    ready = Ready();
}

RAFT_INLINE void RawNode::FillReady(Ready& ready) {
  RAFT_CHECK(!advanced_.accepted,
             "two accepted Ready structs without call to Advance");
  raft_.SendBatch();
  HandOutStates(ready);
  HandOutUnstable(ready);
  HandOutCommitted(ready);
  TakeAll(raft_.read_states(), ready.read_states);
  TakeAll(raft_.messages(), ready.messages);
  if (async()) {
    AddStorageMessages(ready);
  } else {
    PrepareAdvance(ready);
  }
  touched_ = false;
}

RAFT_INLINE void RawNode::HandOutStates(Ready& ready) {
  ready.soft_state = {};
  if (raft_.soft_state() != accepted_soft_state_) [[unlikely]] {
    ready.soft_state = accepted_soft_state_ = raft_.soft_state();
  }
  const HardState hard_state = raft_.hard_state();
  ready.hard_state = {};
  ready.must_sync = false;
  if (hard_state.term != accepted_hard_state_.term ||
      hard_state.vote != accepted_hard_state_.vote) [[unlikely]] {
    ready.must_sync = true;
  } else if (hard_state.commit == accepted_hard_state_.commit) {
    return;
  }
  ready.hard_state = std::optional(hard_state);
  accepted_hard_state_ = hard_state;
}

RAFT_INLINE void RawNode::HandOutUnstable(Ready& ready) {
  RaftLog& log = raft_.mutable_log();
  ready.entries.clear();
  if (ready.snapshot != nullptr) [[unlikely]]
    ready.snapshot = nullptr;
  if (log.unstable().empty() && !log.HasPendingSnapshot()) return;
  const auto unstable = log.NextUnstableEntries();
  if (!unstable.empty()) ready.must_sync = true;
  ready.entries.append(unstable.begin(), unstable.end());
  if (log.HasPendingSnapshot()) [[unlikely]]
    ready.snapshot = log.unstable().NextSnapshot();
  log.AcceptUnstable();
}

RAFT_INLINE void RawNode::HandOutCommitted(Ready& ready) {
  RAFT_CHECK(advanced_.applied_to == 0,
             "{:x} has no Advance for applied entry {}", raft_.id(),
             advanced_.applied_to);
  RaftLog& log = raft_.mutable_log();
  EntryList& entries = ready.committed_entries;
  const bool allow_unstable = !async();
  entries.clear();
  log.NextCommitted(allow_unstable, entries);
  if (entries.empty()) return;
  RAFT_CHECK(entries.front().index == log.applying() + 1,
             "committed entry {} does not follow entry {}",
             entries.front().index, log.applying());
  uint64_t bytes = 0;
  uint64_t payload = 0;
  for (const Entry& entry : entries) {
    bytes += wire::EncodedSize(entry);
    payload += wire::PayloadSize(entry);
  }
  const Index last = entries.back().index;
  log.AcceptApplying(last, bytes, allow_unstable);
  if (!allow_unstable) return;
  advanced_.applied_to = last;
  advanced_.applied_bytes = bytes;
  advanced_.applied_payload = payload;
}

// An acknowledgement names the last entry of the log whenever any entry is not
// stable yet, also one that was handed out before: if the acknowledgement of an
// earlier write was ignored because the term had changed, this one makes up
// for it.
[[gnu::noinline]] void RawNode::AddStorageMessages(Ready& ready) {
  std::vector<Message>& waiting = raft_.messages_after_append();
  const bool changed = ready.hard_state.has_value();
  if (!ready.entries.empty() || changed || ready.snapshot != nullptr ||
      !waiting.empty()) {
    Message& append = ready.messages.emplace_back();
    append.type = MessageType::kStorageAppend;
    append.to = kLocalAppendThread;
    append.from = raft_.id();
    append.entries = ready.entries;
    if (changed) {
      append.term = ready.hard_state->term;
      append.vote = ready.hard_state->vote;
      append.commit = ready.hard_state->commit;
    }
    append.snapshot = ready.snapshot;
    append.responses = std::move(waiting);
    waiting = {};
    if (!raft_.log().unstable().empty() || ready.snapshot != nullptr) {
      Message& done = append.responses.emplace_back();
      done.type = MessageType::kStorageAppendResp;
      done.to = raft_.id();
      done.from = kLocalAppendThread;
      done.term = raft_.term();
      if (!raft_.log().unstable().empty()) {
        const EntryId last = raft_.log().LastEntryId();
        done.index = last.index;
        done.log_term = last.term;
      }
      done.snapshot = ready.snapshot;
    }
  }
  if (ready.committed_entries.empty()) return;
  Message& apply = ready.messages.emplace_back();
  apply.type = MessageType::kStorageApply;
  apply.to = kLocalApplyThread;
  apply.from = raft_.id();
  apply.entries = ready.committed_entries;
  Message& done = apply.responses.emplace_back();
  done.type = MessageType::kStorageApplyResp;
  done.to = raft_.id();
  done.from = kLocalApplyThread;
  done.entries = ready.committed_entries;
}

// The same without threads: Advance will take the answers.
RAFT_INLINE void RawNode::PrepareAdvance(Ready& ready) {
  RAFT_CHECK(advanced_.to_self.empty(),
             "{:x} has {} undelivered responses to its last Ready", raft_.id(),
             advanced_.to_self.size());
  advanced_.accepted = true;
  Divide(raft_.messages_after_append(), raft_.id(), advanced_.to_self,
         ready.messages);
  const EntryList& unstable = raft_.log().unstable().entries();
  advanced_.append_term = raft_.term();
  advanced_.appended_to = {};
  if (!unstable.empty()) {
    advanced_.appended = true;
    advanced_.appended_to = {unstable.back().term, unstable.back().index};
  }
  if (ready.snapshot != nullptr) [[unlikely]] {
    advanced_.appended = true;
    advanced_.snapshot = ready.snapshot;
  }
}

RAFT_INLINE void RawNode::Advance() {
  RAFT_CHECK(!async(),
             "Advance must not be called when using AsyncStorageWrites");
  advanced_.accepted = false;
  guard_.Run([this] { TakeAnswers(); });
}

[[gnu::noinline]] void RawNode::TakeOwnMessages() {
  touched_ = true;
  for (Message& message : advanced_.to_self) {
    // An own vote of a lost election or an own acknowledgement of a lost term
    // is ignored there, like a peer's.
    if (raft_.StepFrequent(message)) continue;
    StepLocal(std::move(message));
    if (failure()) return;
  }
  advanced_.to_self.clear();
}

RAFT_INLINE void RawNode::TakeAnswers() {
  if (!advanced_.to_self.empty()) {
    TakeOwnMessages();
    if (failure()) return;
  }
  if (advanced_.appended) {
    advanced_.appended = false;
    raft_.StorageAppended(advanced_.append_term, advanced_.appended_to,
                          advanced_.snapshot);
    if (advanced_.snapshot != nullptr) [[unlikely]] {
      advanced_.snapshot = nullptr;
      touched_ = true;
    }
  }
  if (advanced_.applied_to != 0) {
    raft_.StorageApplied(std::exchange(advanced_.applied_to, 0),
                         advanced_.applied_bytes, advanced_.applied_payload);
    // Entries that did not fit may now; a joint configuration may be left.
    if (raft_.log().applying() < raft_.log().committed() ||
        raft_.tracker().configuration().auto_leave) {
      touched_ = true;
    }
  }
}

}  // namespace raft
