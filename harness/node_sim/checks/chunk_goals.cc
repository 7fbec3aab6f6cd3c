#include "harness/node_sim/checks/chunk_goals.h"

#include "invariants/milestones.h"

namespace harness::node_sim {

using invariants::Milestone;

void ChunkGoals::Sent(const raft::Message& message) {
  if (const auto reply = raft::ChunkReplyIn(message)) {
    if (reply->kind != raft::ChunkReply::Kind::kContinue) {
      incoming_.reset();
    } else if (reply->next_offset > 0) {
      incoming_ = {.term = reply->term, .index = reply->index};
    }
    return;
  }
  if (message.type != raft::MessageType::kSnap) return;
  const auto chunk = raft::ChunkIn(message);
  if (!chunk || chunk->offset == 0) events_.Reach(Milestone::kSnapshotSent);
  if (!chunk) return;
  Outgoing& last = outgoing_[message.to];
  if (last.id == chunk->id && chunk->offset > last.end) {
    events_.Reach(Milestone::kChunksResumed);
  }
  last = {.id = chunk->id, .end = chunk->offset + chunk->bytes.size()};
}

void ChunkGoals::Received(const raft::Message& message) {
  using enum raft::MessageType;
  const bool is_from_leader = message.type == kApp ||
                              message.type == kHeartbeat ||
                              message.type == kSnap;
  if (!incoming_ || !is_from_leader || message.term <= incoming_->term) return;
  incoming_.reset();
  events_.Reach(Milestone::kChunksMetNewLeader);
}

void ChunkGoals::Installed(raft::Index snapshot) {
  if (incoming_ && incoming_->index == snapshot) {
    events_.Reach(Milestone::kChunksFinished);
  }
  Committed(snapshot);
}

void ChunkGoals::Committed(raft::Index commit) {
  if (incoming_ && incoming_->index <= commit) incoming_.reset();
}

void ChunkGoals::Restarted() {
  if (incoming_) events_.Reach(Milestone::kChunksMetRestart);
  incoming_.reset();
  outgoing_.clear();
}

}  // namespace harness::node_sim
