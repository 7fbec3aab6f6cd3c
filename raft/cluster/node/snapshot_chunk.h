// The messages that carry a large snapshot's file from a leader to a follower
// (Raft paper §7), and what the two ends share.
//
// The leader sends one chunk, and waits for the reply, which says what to send
// next. After a loss the core sends the snapshot again, and the reply to its
// first chunk resumes the transfer.
// docs/contributing/formats.md has the encoding.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include "raft/base/error.h"
#include "raft/base/payload.h"
#include "raft/cluster/node/snapshot_store.h"
#include "raft/cluster/node/worker.h"
#include "raft/driver.h"
#include "raft/transport/transport.h"
#include "raft/types.h"

namespace raft {

// Identifies the bytes of one snapshot file.
struct SnapshotTransferId {
  NodeId leader = kNone;
  Term term = 0;  // The leader's.
  EntryId end;    // Of the snapshot.
  uint64_t file_bytes = 0;
  friend bool operator==(const SnapshotTransferId&,
                         const SnapshotTransferId&) = default;
};

struct SnapshotChunk {
  SnapshotTransferId id;
  uint64_t offset = 0;
  Payload bytes;  // Not empty, and within the file.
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
};

// A chunk is a kSnap without a snapshot, which other versions ignore.
Message ChunkMessage(const SnapshotChunk& chunk, NodeId to);
Message ChunkReplyMessage(const ChunkReply& reply, NodeId from, NodeId to);
// These return nothing for any other message, and for a malformed one.
std::optional<SnapshotChunk> ChunkIn(const Message& message);
std::optional<ChunkReply> ChunkReplyIn(const Message& message);

// Both ends wait for so many election timeouts for a transfer to resume.
inline constexpr uint64_t kTransferIdleTimeouts = 300;

// The parts of a node that a transfer uses. They outlive it.
struct TransferContext {
  Driver& driver;
  Transport& transport;
  Worker& loop;
  SnapshotStore* store;  // Null: the log has no snapshot files.
  const bool& stopped;   // The driver must not be used any more.
  const Index& newest_snapshot;
  std::function<void(const Error&)> halt;
  std::function<void(Message&&)> deliver;  // As if it came from a peer.
  // The file of the newest snapshot is damaged. Null: `halt` is called.
  std::function<void(const Error&)> replace_snapshot = nullptr;
};

}  // namespace raft
