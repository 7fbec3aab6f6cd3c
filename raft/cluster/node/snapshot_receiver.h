// SnapshotReceiver: assembles a snapshot file from a leader's chunks.
#pragma once

#include <cstdint>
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
  };

  void Write(Transfer& transfer, const SnapshotChunk& chunk);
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
};

}  // namespace raft
