// What no correct peer sends. Everything that could make a later step panic or
// take a term or an index out of its range is refused here, before anything
// changes. First comes who may send what, with a term or without one; then what
// is in it, but for messages of a lower term: that is ignored anyway.
// Checks return why a message is impossible, or null.
//
// The reference takes most of this (docs/etcd-differences.md, R01): there an
// acknowledgement without a term commits, and a vote without one elects.
#include <fmt/format.h>

#include <utility>

#include "raft/base/inlining.h"
#include "raft/confchange/restore.h"
#include "raft/core/raft.h"
#include "raft/describe/describe.h"
#include "raft/log/storage_guard.h"
#include "raft/wire/conf_change_codec.h"

namespace raft {
namespace {

// No cluster lives long enough to get here; sums stay far from overflowing.
constexpr uint64_t kLargest = uint64_t{1} << 62;

// Of the entry that `storage` has there; 0 if it has none.
Term StoredTerm(const Storage& storage, Index index) {
  const Result<Term> term = storage.TermAt(index);
  if (!term) StorageFailure::ThrowIf(term.error());
  return term.value_or(0);
}

// The node itself may answer what it asks of everybody, itself included; but it
// neither refuses itself nor is it in a later term than it is in.
RAFT_INLINE const char* CheckOwnAnswer(const Message& message, Term term) {
  if (message.reject) return "a node never rejects itself";
  const bool pre_vote = message.type == MessageType::kPreVoteResp;
  if (message.term > term + (pre_vote ? 1 : 0)) {
    return "this node has not reached that term";
  }
  return nullptr;
}

// Who may have sent it, and whether it may be without a term, for a node `self`
// in `term`. A stranger may send what a peer may: it can be a node that was
// removed. What is answered to a thread would be taken for work of that thread.
RAFT_INLINE const char* CheckOrigin(const Message& message, NodeId self,
                                    Term term) {
  const bool from_none = message.from == kNone;
  const bool from_self = message.from == self;
  const bool from_thread = IsLocalTarget(message.from);
  switch (message.type) {
    case MessageType::kHup:
    case MessageType::kBeat:
    case MessageType::kUnreachable:
    case MessageType::kSnapStatus:
    case MessageType::kCheckQuorum:
      // The application's; it may name whom it likes.
      if (message.term != 0) return "a local message must have no term";
      return nullptr;
    case MessageType::kForgetLeader:
      if (message.term != 0) return "a local message must have no term";
      if (from_none || from_self) return nullptr;
      return "a peer must not send this local message";
    case MessageType::kStorageAppend:
    case MessageType::kStorageApply:
      return "it is for a storage thread";
    case MessageType::kStorageAppendResp:
    case MessageType::kStorageApplyResp:
      if (message.term <= term) return nullptr;  // See CheckStorageResponse.
      return "this node has not reached that term";
    case MessageType::kProp:
    case MessageType::kReadIndex:
      // Passed on without a term, and the application's without a sender.
      if (from_thread) return "invalid sender id";
      return nullptr;
    case MessageType::kTransferLeader:
      // The application's without a term. The sender is the one who is to lead.
      if (from_thread || (from_none && message.term != 0)) {
        return "invalid sender id";
      }
      return nullptr;
    default:
      break;
  }
  if (message.term == 0) return "it has no term";
  if (from_none || from_thread) [[unlikely]] {
    return "invalid sender id";
  }
  if (!from_self) [[likely]]
    return nullptr;
  switch (message.type) {
    case MessageType::kAppResp:
    case MessageType::kVoteResp:
    case MessageType::kPreVoteResp:
      return CheckOwnAnswer(message, term);
    default:
      return "no node sends it to itself";
  }
}

RAFT_INLINE const char* CheckEntries(const Message& message) {
  if (message.index > kLargest) return "index too large";
  EntryId previous{message.log_term, message.index};
  for (const Entry& entry : message.entries) {
    if (entry.index != previous.index + 1) {
      return "entries are not contiguous";
    }
    if (entry.term < previous.term || entry.term > message.term) {
      return "terms of entries are out of order";
    }
    previous = {entry.term, entry.index};
  }
  return nullptr;
}

}  // namespace

Result<void> Raft::CheckPossible(const Message& message) const {
  if (const char* why = WhyImpossible(message)) {
    return Fail(ErrorCode::kImpossible,
                fmt::format("impossible {} from {}: {}", Name(message.type),
                            DescribeTarget(message.from), why));
  }
  if (message.type != MessageType::kProp) return {};
  for (const Entry& entry : message.entries) {
    if (entry.type == EntryType::kNormal) continue;
    const auto change = wire::DecodeConfChangeEntry(entry);
    if (!change) return std::unexpected(change.error());
  }
  return {};
}

RAFT_INLINE const char* Raft::WhyImpossible(const Message& message) const {
  // A node at the limit must still accept its own vote in the next term.
  if (message.term > kLargest && message.term > term_ + 1) {
    return "term too large";
  }
  if (const char* why = CheckOrigin(message, id(), term_)) return why;
  const bool stale = message.term != 0 && message.term < term_;
  const bool to_leader =
      !stale && role_ == Role::kLeader && message.term <= term_;
  switch (message.type) {
    case MessageType::kProp:
      return message.entries.empty() ? "it has no entries" : nullptr;
    case MessageType::kReadIndex:
      if (message.entries.size() != 1) {
        return "it must carry exactly one read request";
      }
      return nullptr;
    case MessageType::kApp:
    case MessageType::kHeartbeat:
      return stale ? nullptr : CheckAppend(message);
    case MessageType::kSnap:
      return stale ? nullptr : CheckSnapshot(message);
    case MessageType::kAppResp:
      if (to_leader && !message.reject && message.index > log_.LastIndex()) {
        return "it acknowledges entries that were never sent";
      }
      return nullptr;
    case MessageType::kHeartbeatResp:
      if (to_leader && !message.context.empty() &&
          !SentContext(message.context)) {
        return "it echoes a context that was never sent";
      }
      return nullptr;
    case MessageType::kStorageAppendResp:
    case MessageType::kStorageApplyResp:
      return CheckStorageResponse(message);
    default:
      return nullptr;
  }
}

bool Raft::SentContext(const Payload& context) const {
  if (uses_leases()) {
    const auto lease = DecodeLeaseContext(context);
    return lease.has_value() && lease->sent_at <= lease_.now() &&
           read_only_.WasSent(lease->position);
  }
  const auto position = DecodePosition(context);
  return position.has_value() && read_only_.WasSent(*position);
}

RAFT_INLINE const char* Raft::CheckAppend(const Message& message) const {
  if (role_ == Role::kLeader && message.term == term_) {
    return "this node is the leader of that term";
  }
  if (message.type == MessageType::kApp) return CheckEntries(message);
  if (message.commit > log_.LastIndex()) {
    return "its commit index exceeds the last log index";
  }
  return nullptr;
}

const char* Raft::CheckSnapshot(const Message& message) const {
  if (message.snapshot == nullptr) return nullptr;
  const Snapshot& snapshot = *message.snapshot;
  if (snapshot.index <= log_.committed()) return nullptr;
  if (role_ == Role::kLeader && message.term <= term_) return nullptr;
  if (snapshot.index > kLargest) return "index too large";
  if (snapshot.term == 0 || snapshot.term > kLargest ||
      snapshot.term > message.term) {
    return "its snapshot has an invalid term";
  }
  if (!raft::Restore(snapshot.conf_state, snapshot.index, tracker_.limits())) {
    return "its configuration is invalid";
  }
  return nullptr;
}

// The storage threads are the application's own; still, what arrives under
// their name must not make the log forget entries that storage does not have.
const char* Raft::CheckStorageResponse(const Message& message) const {
  if (!config_.async_storage_writes || !IsLocalTarget(message.from)) {
    return "there is no storage thread";
  }
  if (message.type == MessageType::kStorageApplyResp) {
    if (!message.entries.empty() &&
        message.entries.back().index > log_.applying()) {
      return "it reports entries that were never handed out to apply";
    }
    return nullptr;
  }
  const Storage& storage = log_.storage();
  if (message.snapshot != nullptr &&
      (message.snapshot->index > log_.committed() ||
       message.snapshot->index >= storage.FirstIndex())) {
    return "storage does not have the snapshot";
  }
  const Unstable& unstable = log_.unstable();
  // Without a term it is taken for an answer of this one.
  const bool of_this_term = message.term == 0 || message.term >= term_;
  const bool stabilises =
      of_this_term && message.index >= unstable.offset() &&
      unstable.MaybeTermAt(message.index) == message.log_term;
  if (stabilises && (message.index >= unstable.offset_in_progress() ||
                     StoredTerm(storage, message.index) != message.log_term)) {
    return "storage does not have the entry";
  }
  return nullptr;
}

}  // namespace raft
