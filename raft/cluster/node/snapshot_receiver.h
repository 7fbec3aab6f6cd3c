// SnapshotReceiver: writes a leader's snapshot to a file before the core gets
// it. A log cannot refuse a snapshot that the core has taken, so a lack of room
// would then stop the node.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "raft/base/error.h"
#include "raft/base/payload.h"
#include "raft/cluster/node/snapshot_chunk.h"
#include "raft/cluster/node/snapshot_store.h"

namespace raft {

// Belongs to the node's loop. It receives one file at a time. Once that file is
// synced and verified, the core gets the snapshot, without its data.
class SnapshotReceiver {
 public:
  explicit SnapshotReceiver(TransferContext context)
      : context_(std::move(context)) {}

  // `message_context` is the context of the chunk's message.
  void OnChunk(const SnapshotChunk& chunk, const Payload& message_context);
  // Returns true if the core must not get `message`: a whole snapshot that goes
  // to a file first, or an append that would make the leader send it again.
  bool Takes(const Message& message);
  void Tick();
  // True while a chunk is being written, or the file is being verified.
  bool writing() const { return transfer_ && transfer_->writing; }
  // Why a snapshot that this member still needs has found no room; else empty.
  std::string Problem() const;

 private:
  struct Transfer {
    SnapshotTransferId id;
    Payload message_context;
    uint64_t written_bytes = 0;
    uint64_t reply_offset = 0;  // Of the last chunk that came.
    bool writing = false;       // The reply follows when that ends.
    uint64_t idle_ticks = 0;
    bool is_whole() const { return id.file_bytes == 0; }
  };

  void Write(Transfer& transfer, const SnapshotChunk& chunk);
  // Runs `write` on the store's worker, and then Written.
  void OnDisk(std::function<Result<SnapshotFilePtr>(SnapshotStore&)> write);
  // `file` is null unless the last chunk was written.
  void Written(Result<SnapshotFilePtr> file);
  bool Deliver(const Transfer& transfer, const Snapshot& head) const;
  void Reply(const SnapshotTransferId& id, uint64_t offset,
             ChunkReply::Kind kind, uint64_t next_offset = 0) const;
  void Discard();

  const TransferContext context_;
  std::optional<Transfer> transfer_;
  Index refused_index_ = 0;  // Of the last snapshot that has found no room.
  std::string refusal_;
  uint64_t backoff_ticks_ = 0;  // After a whole snapshot has found no room.
};

}  // namespace raft
