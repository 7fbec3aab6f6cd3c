#include "raft/transport/node_messages.h"

#include <cstddef>
#include <string>
#include <utility>

#include "raft/core/read_only.h"

namespace raft {
namespace {

// Every release, and etcd, drops a local message that comes from a peer.
constexpr MessageType kDigestType = MessageType::kCheckQuorum;
constexpr MessageType kCompletionType = MessageType::kBeat;
constexpr size_t kStampWordBytes = sizeof(uint64_t);

// The core never rejects a read, so it drops this.
Message ResponseToProposal(uint64_t mark, NodeId from, NodeId to) {
  return {.type = MessageType::kReadIndexResp,
          .reject = true,
          .to = to,
          .from = from,
          .reject_hint = mark};
}

}  // namespace

MessageKind KindOf(const Message& message) {
  switch (message.type) {
    case MessageType::kProp:
      return MessageKind::kProposal;
    case MessageType::kReadIndexResp:
      if (!message.reject) return MessageKind::kCore;
      return message.commit == 0 ? MessageKind::kReceipts
                                 : MessageKind::kRefusal;
    case MessageType::kHeartbeat:
      return MessageKind::kHeartbeat;
    case MessageType::kHeartbeatResp:
      return MessageKind::kHeartbeatResponse;
    case kDigestType:
      return MessageKind::kDigest;
    case kCompletionType:
      return MessageKind::kCompletion;
    case MessageType::kSnap:
      return ChunkIn(message) ? MessageKind::kChunk : MessageKind::kSnapshot;
    case MessageType::kSnapStatus:
      return ChunkReplyIn(message) ? MessageKind::kChunkReply
                                   : MessageKind::kInvalid;
    default:
      return IsLocalMessage(message.type) ? MessageKind::kInvalid
                                          : MessageKind::kCore;
  }
}

std::string_view Name(MessageKind kind) {
  switch (kind) {
    case MessageKind::kCore:
      return "message";
    case MessageKind::kProposal:
      return "forwarded proposal";
    case MessageKind::kReceipts:
      return "receipt";
    case MessageKind::kRefusal:
      return "refusal of a proposal";
    case MessageKind::kHeartbeat:
      return "heartbeat";
    case MessageKind::kHeartbeatResponse:
      return "heartbeat response";
    case MessageKind::kDigest:
      return "state digest";
    case MessageKind::kSnapshot:
      return "snapshot";
    case MessageKind::kChunk:
      return "snapshot chunk";
    case MessageKind::kChunkReply:
      return "reply to a snapshot chunk";
    case MessageKind::kCompletion:
      return "completion of a membership change";
    case MessageKind::kInvalid:
      break;
  }
  return "invalid message";
}

void AddStamp(const ProposalStamp& stamp, Message& proposal) {
  std::string words(EncodePosition(stamp.run).view());
  words += EncodePosition(stamp.commit).view();
  proposal.log_term = stamp.term;
  proposal.commit = stamp.number;
  proposal.context = Payload(words);
}

std::optional<ProposalStamp> StampIn(const Message& proposal) {
  const std::string_view words = proposal.context.view();
  if (words.size() != 2 * kStampWordBytes || proposal.log_term == 0 ||
      proposal.entries.size() != 1) {
    return std::nullopt;
  }
  const auto word = [&](size_t at) {
    return DecodePosition(Payload(words.substr(at, kStampWordBytes)))
        .value_or(0);
  };
  return ProposalStamp{.run = word(0),
                       .number = proposal.commit,
                       .term = proposal.log_term,
                       .commit = word(kStampWordBytes)};
}

void AddRefusalMark(uint64_t mark, Message& proposal) {
  proposal.reject_hint = mark;
}

uint64_t RefusalMarkIn(const Message& proposal) { return proposal.reject_hint; }

void AddWaivers(ChangeWaivers waivers, Message& proposal) {
  proposal.vote = (waivers.may_lose_quorum ? 1U : 0U) |
                  (waivers.may_promote_lagging_learner ? 2U : 0U);
}

ChangeWaivers WaiversIn(const Message& proposal) {
  return {.may_lose_quorum = (proposal.vote & 1U) != 0,
          .may_promote_lagging_learner = (proposal.vote & 2U) != 0};
}

Message ReceiptsMessage(const Receipts& receipts, NodeId from, NodeId to) {
  Message message = ResponseToProposal(receipts.run, from, to);
  for (const auto& [number, index] : receipts.appended) {
    message.entries.push_back({.term = number, .index = index});
  }
  return message;
}

std::optional<Receipts> ReceiptsIn(const Message& message) {
  if (KindOf(message) != MessageKind::kReceipts) return std::nullopt;
  Receipts receipts = {.run = message.reject_hint};
  receipts.appended.reserve(message.entries.size());
  for (const Entry& entry : message.entries) {
    receipts.appended.push_back({.number = entry.term, .index = entry.index});
  }
  return receipts;
}

Message RefusalMessage(const ProposalRefusal& refusal, NodeId from, NodeId to) {
  Message message = ResponseToProposal(refusal.mark, from, to);
  message.commit = refusal.reason;
  message.context = refusal.text;
  return message;
}

std::optional<ProposalRefusal> RefusalIn(const Message& message) {
  if (KindOf(message) != MessageKind::kRefusal) return std::nullopt;
  return ProposalRefusal{.mark = message.reject_hint,
                         .reason = message.commit,
                         .text = message.context};
}

Message MessageOfDigest(const DigestMessage& digest, NodeId from, NodeId to) {
  return {.type = kDigestType,
          .reject = digest.is_reply,
          .to = to,
          .from = from,
          .log_term = digest.scheme,
          .index = digest.index,
          .reject_hint = digest.value};
}

std::optional<DigestMessage> DigestIn(const Message& message) {
  if (message.type != kDigestType) return std::nullopt;
  return DigestMessage{.index = message.index,
                       .scheme = message.log_term,
                       .value = message.reject_hint,
                       .is_reply = message.reject};
}

Message MessageOfCompletion(const CompletionMessage& completion, NodeId from,
                            NodeId to) {
  return {.type = kCompletionType,
          .reject = completion.is_response,
          .to = to,
          .from = from,
          .index = completion.index};
}

std::optional<CompletionMessage> CompletionIn(const Message& message) {
  if (message.type != kCompletionType) return std::nullopt;
  return CompletionMessage{.index = message.index,
                           .is_response = message.reject};
}

void AddSnapshotIds(SnapshotIds ids, Message& snapshot) {
  snapshot.context = std::move(ids.registry);
}

SnapshotIds SnapshotIdsIn(const Message& snapshot) {
  return {.registry = snapshot.context};
}

SnapshotIds TakeSnapshotIds(Message& snapshot) {
  return {.registry = std::exchange(snapshot.context, {})};
}

Message ChunkMessage(const SnapshotChunk& chunk, NodeId to) {
  Message message = {.type = MessageType::kSnap,
                     .to = to,
                     .from = chunk.id.leader,
                     .term = chunk.id.term,
                     .log_term = chunk.id.end.term,
                     .index = chunk.offset,
                     .commit = chunk.id.end.index,
                     .reject_hint = chunk.id.file_bytes};
  message.entries.push_back({.data = chunk.bytes});
  return message;
}

Message ChunkReplyMessage(const ChunkReply& reply, NodeId from, NodeId to) {
  return {.type = MessageType::kSnapStatus,
          .to = to,
          .from = from,
          .term = reply.term,
          .log_term = static_cast<Term>(reply.kind),
          .index = reply.offset,
          .commit = reply.index,
          .reject_hint = reply.next_offset};
}

std::optional<SnapshotChunk> ChunkIn(const Message& message) {
  if (message.type != MessageType::kSnap || message.snapshot != nullptr ||
      message.entries.size() != 1) {
    return std::nullopt;
  }
  SnapshotChunk chunk = {
      .id = {.leader = message.from,
             .term = message.term,
             .end = {.term = message.log_term, .index = message.commit},
             .file_bytes = message.reject_hint},
      .offset = message.index,
      .bytes = message.entries.front().data};
  if (chunk.bytes.empty() || chunk.offset > chunk.id.file_bytes ||
      chunk.bytes.size() > chunk.id.file_bytes - chunk.offset) {
    return std::nullopt;
  }
  return chunk;
}

std::optional<ChunkReply> ChunkReplyIn(const Message& message) {
  if (message.type != MessageType::kSnapStatus ||
      message.log_term < static_cast<Term>(ChunkReply::Kind::kContinue) ||
      message.log_term > static_cast<Term>(ChunkReply::Kind::kDamaged)) {
    return std::nullopt;
  }
  return ChunkReply{.kind = static_cast<ChunkReply::Kind>(message.log_term),
                    .term = message.term,
                    .index = message.commit,
                    .offset = message.index,
                    .next_offset = message.reject_hint};
}

}  // namespace raft
