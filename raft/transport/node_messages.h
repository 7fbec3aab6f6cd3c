// The messages and fields that raft::Node adds to those of the core.
//
// They travel in fields of Message that etcd ignores, so a transport must carry
// every field of every type. Only this module knows which field holds which
// value; docs/formats.md lists them.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "raft/base/payload.h"
#include "raft/types.h"

namespace raft {

// What a message from a peer means to a node.
enum class MessageKind : uint8_t {
  kCore,               // A response to a candidate has a MemberCondition.
  kProposal,           // ProposalStamp, a refusal mark, ChangeWaivers.
  kReceipts,           // Receipts.
  kRefusal,            // ProposalRefusal.
  kHeartbeat,          // HeartbeatFields.
  kHeartbeatResponse,  // HeartbeatResponseFields.
  kDigest,             // DigestMessage.
  kSnapshot,           // SnapshotIds.
  kChunk,              // SnapshotChunk, SnapshotIds.
  kChunkReply,         // ChunkReply.
  kCompletion,         // CompletionMessage.
  kInvalid,            // No peer sends it.
};

MessageKind KindOf(const Message& message);
// A noun, such as "receipt".
std::string_view Name(MessageKind kind);

// Forwarded proposals. Raft has no response to a proposal, so the leader sends
// a receipt or a refusal.

// Identifies a forwarded proposal.
struct ProposalStamp {
  uint64_t run = 0;     // Random for each start of the sender.
  uint64_t number = 0;  // Increases within a run.
  Term term = 0;        // The sender's, as is the next.
  Index commit = 0;

  // Names the proposal in a refusal. Runs are random, so the mark of another
  // run gives no number of this one.
  uint64_t mark() const { return run + number; }
  friend bool operator==(const ProposalStamp&, const ProposalStamp&) = default;
};
// REQUIRES: the term is not 0.
void AddStamp(const ProposalStamp& stamp, Message& proposal);
std::optional<ProposalStamp> StampIn(const Message& proposal);

// A sender whose transport never duplicates a message adds ProposalStamp::mark.
// Any member may then refuse the proposal, not only the leader of its term. 0:
// the sender has added none.
void AddRefusalMark(uint64_t mark, Message& proposal);
uint64_t RefusalMarkIn(const Message& proposal);

// The checks of Node::Change that its caller turns off.
struct ChangeWaivers {
  // The new voters need not have a quorum that responds and has caught up.
  bool may_lose_quorum = false;
  // A promoted learner need not respond, nor have caught up.
  bool may_promote_lagging_learner = false;
  friend bool operator==(const ChangeWaivers&, const ChangeWaivers&) = default;
};
void AddWaivers(ChangeWaivers waivers, Message& proposal);
ChangeWaivers WaiversIn(const Message& proposal);

// The entries that a leader has appended for the proposals of one run.
struct Receipts {
  struct Receipt {
    uint64_t number = 0;
    Index index = 0;
    friend bool operator==(const Receipt&, const Receipt&) = default;
  };
  uint64_t run = 0;
  std::vector<Receipt> appended = {};
  friend bool operator==(const Receipts&, const Receipts&) = default;
};
Message ReceiptsMessage(const Receipts& receipts, NodeId from, NodeId to);
std::optional<Receipts> ReceiptsIn(const Message& message);

// No copy of the proposal will take effect.
struct ProposalRefusal {
  uint64_t mark = 0;
  uint64_t reason = 0;  // A raft::Reason, and never 0.
  Payload text = {};
  friend bool operator==(const ProposalRefusal&,
                         const ProposalRefusal&) = default;
};
Message RefusalMessage(const ProposalRefusal& refusal, NodeId from, NodeId to);
std::optional<ProposalRefusal> RefusalIn(const Message& message);

// Heartbeats. etcd sends the default values.

struct HeartbeatFields {
  bool sends_receipts = false;  // In this term.
  Index first_missing = 0;      // The first index that some member may lack.
  // The leader answers a CompletionMessage. Release 0.9.0 does not.
  bool completes_changes = false;
  friend bool operator==(const HeartbeatFields&,
                         const HeartbeatFields&) = default;
};
// A later release may use the other bits of `reject_hint`.
inline HeartbeatFields HeartbeatFieldsIn(const Message& heartbeat) {
  return {.sends_receipts = (heartbeat.reject_hint & 1U) != 0,
          .first_missing = heartbeat.log_term,
          .completes_changes = (heartbeat.reject_hint & 2U) != 0};
}
inline void SetFields(const HeartbeatFields& fields, Message& heartbeat) {
  heartbeat.reject_hint =
      (fields.sends_receipts ? 1U : 0U) | (fields.completes_changes ? 2U : 0U);
  heartbeat.log_term = fields.first_missing;
}

// The bits of what a member reports of its health; 0 is healthy. Release 0.9.0
// takes any value above 1 for kSlow.
struct MemberCondition {
  static constexpr uint64_t kUnfit = 1;  // It was lately sick.
  static constexpr uint64_t kSlow = 2;   // A write takes an election timeout.
  static constexpr uint64_t kLowOnSpace = 4;
  static constexpr uint64_t kApplyStalled = 8;
};
// A new leader thus knows the condition of a quorum before its first proposal.
inline uint64_t ConditionInVote(const Message& vote) { return vote.vote; }
inline void AddConditionToVote(uint64_t condition, Message& vote) {
  vote.vote = condition;
}

struct HeartbeatResponseFields {
  // The sender's lease promise: its ticks, and their length.
  uint64_t promised_ticks = 0;
  uint64_t tick_milliseconds = 0;
  uint64_t condition = 0;  // MemberCondition.
  Index applied = 0;
  // PeerTransport::BulkBytesFrom the leader, plus 1. 0: it is not counted.
  uint64_t bulk_report = 0;
  friend bool operator==(const HeartbeatResponseFields&,
                         const HeartbeatResponseFields&) = default;
};
inline HeartbeatResponseFields ResponseFieldsIn(const Message& response) {
  return {.promised_ticks = response.reject_hint,
          .tick_milliseconds = response.log_term,
          .condition = response.commit,
          .applied = response.index,
          .bulk_report = response.vote};
}
inline void SetFields(const HeartbeatResponseFields& fields,
                      Message& response) {
  response.reject_hint = fields.promised_ticks;
  response.log_term = fields.tick_milliseconds;
  response.commit = fields.condition;
  response.index = fields.applied;
  response.vote = fields.bulk_report;
}

// The digest of a member's state after the entry at `index`.
struct DigestMessage {
  Index index = 0;
  uint64_t scheme = 0;
  uint64_t value = 0;
  bool is_reply = false;
  friend bool operator==(const DigestMessage&, const DigestMessage&) = default;
};
Message MessageOfDigest(const DigestMessage& digest, NodeId from, NodeId to);
std::optional<DigestMessage> DigestIn(const Message& message);

// A request reports that its sender has durably applied the entry at `index`.
// A response reports that every membership change up to `index` is complete
// (raft/cluster/node/loop/change_completion.h).
struct CompletionMessage {
  Index index = 0;
  bool is_response = false;
  friend bool operator==(const CompletionMessage&,
                         const CompletionMessage&) = default;
};
Message MessageOfCompletion(const CompletionMessage& completion, NodeId from,
                            NodeId to);
std::optional<CompletionMessage> CompletionIn(const Message& message);

// Snapshots (Raft paper §7).

// A snapshot replaces the entries that published the members' ids.
struct SnapshotIds {
  Payload registry = {};  // Encoded as its library entry. Empty: none.
  friend bool operator==(const SnapshotIds&, const SnapshotIds&) = default;
};
// `snapshot` may also be a chunk.
void AddSnapshotIds(SnapshotIds ids, Message& snapshot);
SnapshotIds SnapshotIdsIn(const Message& snapshot);
// Removes them, so that the core does not see them.
SnapshotIds TakeSnapshotIds(Message& snapshot);

// Identifies the bytes of one snapshot file.
struct SnapshotTransferId {
  NodeId leader = kNone;
  Term term = 0;  // The leader's.
  EntryId end;    // Of the snapshot.
  uint64_t file_bytes = 0;
  friend bool operator==(const SnapshotTransferId&,
                         const SnapshotTransferId&) = default;
};

// A part of a large snapshot's file.
struct SnapshotChunk {
  SnapshotTransferId id;
  uint64_t offset = 0;
  Payload bytes;  // Not empty, and within the file.
  friend bool operator==(const SnapshotChunk&, const SnapshotChunk&) = default;
};

struct ChunkReply {
  // The numbers are part of the protocol.
  enum class Kind : uint8_t {
    kContinue = 1,   // Send the chunk at `next_offset`.
    kDone = 2,       // The follower has the snapshot, or does not need it.
    kSendWhole = 3,  // The follower's log has no snapshot files.
    kDamaged = 4,    // The file arrived with a wrong checksum.
  };
  Kind kind = Kind::kContinue;
  Term term = 0;  // These three are those of the chunk.
  Index index = 0;
  uint64_t offset = 0;
  uint64_t next_offset = 0;
  friend bool operator==(const ChunkReply&, const ChunkReply&) = default;
};

// A chunk is a kSnap without a snapshot, which etcd ignores.
Message ChunkMessage(const SnapshotChunk& chunk, NodeId to);
Message ChunkReplyMessage(const ChunkReply& reply, NodeId from, NodeId to);
// These return nothing for any other message, and for a malformed one.
std::optional<SnapshotChunk> ChunkIn(const Message& message);
std::optional<ChunkReply> ChunkReplyIn(const Message& message);

}  // namespace raft
