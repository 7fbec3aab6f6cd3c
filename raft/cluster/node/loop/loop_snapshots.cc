// The loop's part of snapshots that stay in their files, and of backups.
#include <memory>
#include <optional>
#include <utility>

#include "raft/cluster/node/loop.h"

namespace raft {

TransferContext Loop::MakeTransferContext() {
  return {
      .driver = driver_,
      .transport = transport_,
      .loop = workers_.loop,
      .store = store_,
      .stopped = ended_,
      .newest_snapshot = snapshot_,
      .halt = [this](const Error& error) { Halt(error); },
      .deliver = [this](Message&& message) { Deliver(std::move(message)); }};
}

bool Loop::TakeTransferMessage(const Message& message) {
  if (const std::optional<SnapshotChunk> chunk = ChunkIn(message)) {
    receiver_.OnChunk(*chunk, message.context);
    return true;
  }
  const std::optional<ChunkReply> reply = ChunkReplyIn(message);
  if (reply) sender_.OnReply(message.from, *reply);
  return reply.has_value();
}

// Any member may have to send the snapshot to any other.
bool Loop::AllowsLargeSnapshots() const {
  return store_ != nullptr && machine_.RestoresInPieces() &&
         identity_.AllAnnounced();
}

// The file is opened before anything is written, so nothing can remove it.
void Loop::RestoreAtStart(const SnapshotPtr& snapshot) {
  if (store_ == nullptr || !snapshot->data.empty()) {
    return Restore(snapshot, nullptr);
  }
  auto file = store_->Open({.term = snapshot->term, .index = snapshot->index});
  if (!file) return Halt(file.error());
  Restore(snapshot, *std::move(file));
}

void Loop::Capture(std::shared_ptr<PictureAt> state, uint64_t ticks,
                   Reply reply) {
  if (ended_) return;
  reads_.AddCapture(Open(ticks, std::move(reply)), std::move(state));
}

}  // namespace raft
