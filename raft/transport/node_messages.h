// The messages and fields that raft::Node adds to those of the core.
//
// They travel in fields of Message that etcd and older releases ignore, so a
// transport must carry every field of every type. Only this module knows which
// field holds which value; docs/formats.md lists them.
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
  kCore,               // The node adds nothing to it.
  kProposal,           // ProposalStamp, a refusal mark, ChangeWaivers.
  kReceipts,           // Receipts.
  kRefusal,            // ProposalRefusal.
  kHeartbeat,          // HeartbeatFields.
  kHeartbeatResponse,  // HeartbeatResponseFields.
  kDigest,             // DigestMessage.
  kSnapshot,           // SnapshotIds.
  kChunk,              // SnapshotChunk, SnapshotIds.
  kChunkReply,         // ChunkReply.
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

// Heartbeats. etcd and older releases send the default values.

struct HeartbeatFields {
  bool sends_receipts = false;  // In this term.
  Index first_missing = 0;      // The first index that some member may lack.
  friend bool operator==(const HeartbeatFields&,
                         const HeartbeatFields&) = default;
};
// A later release may use the other bits of `reject_hint`.
inline HeartbeatFields HeartbeatFieldsIn(const Message& heartbeat) {
  return {.sends_receipts = (heartbeat.reject_hint & 1U) != 0,
          .first_missing = heartbeat.log_term};
}
inline void SetFields(const HeartbeatFields& fields, Message& heartbeat) {
  heartbeat.reject_hint = fields.sends_receipts ? 1 : 0;
  heartbeat.log_term = fields.first_missing;
}

struct HeartbeatResponseFields {
  // The sender's lease promise: its ticks, and their length.
  uint64_t promised_ticks = 0;
  uint64_t tick_milliseconds = 0;
  uint64_t condition = 0;  // 0 healthy, 1 unfit to lead, 2 or more slow.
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

// A chunk is a kSnap without a snapshot, which other versions ignore.
Message ChunkMessage(const SnapshotChunk& chunk, NodeId to);
Message ChunkReplyMessage(const ChunkReply& reply, NodeId from, NodeId to);
// These return nothing for any other message, and for a malformed one.
std::optional<SnapshotChunk> ChunkIn(const Message& message);
std::optional<ChunkReply> ChunkReplyIn(const Message& message);

}  // namespace raft
