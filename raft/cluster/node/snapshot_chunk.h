// What the two ends share when a leader sends a large snapshot's file to a
// follower (Raft paper §7).
//
// The leader sends one chunk, and waits for the reply, which says what to send
// next. After a loss the core sends the snapshot again, and the reply to its
// first chunk resumes the transfer.
// raft/transport/node_messages.h has the messages.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include "raft/base/error.h"
#include "raft/base/payload.h"
#include "raft/cluster/node/log_store.h"
#include "raft/cluster/node/snapshot_store.h"
#include "raft/cluster/node/worker.h"
#include "raft/driver.h"
#include "raft/transport/node_messages.h"
#include "raft/transport/transport.h"
#include "raft/types.h"

namespace raft {

// Both ends wait for so many election timeouts for a transfer to resume.
inline constexpr uint64_t kTransferIdleTimeouts = 300;

// The parts of a node that a transfer uses. They outlive it.
struct TransferContext {
  Driver& driver;
  Transport& transport;
  Worker& loop;
  SnapshotStore* store;  // Null: the log has no snapshot files.
  const LogStore* log;   // Not null if there is a store.
  const bool& stopped;   // The driver must not be used any more.
  const Index& newest_snapshot;
  std::function<void(const Error&)> halt;
  std::function<void(Message&&)> deliver;  // As if it came from a peer.
  // The file of the newest snapshot is damaged or gone. Null: `halt` is called.
  std::function<void(const Error&)> replace_snapshot = nullptr;
};

}  // namespace raft
