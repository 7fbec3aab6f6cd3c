#include "raft/cluster/node/snapshot_chunk.h"

namespace raft {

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
