// NodeOptions: how a Node runs.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <vector>

#include "raft/base/error.h"
#include "raft/cluster/node/watcher.h"
#include "raft/core/config.h"
#include "raft/raw_node.h"

namespace raft {

struct NodeOptions {
  // The node's id and ticks, and all that the library lets one choose. Its
  // logger is called from the loop. Its storage writes are asynchronous, and
  // `applied` is the newest snapshot's, whatever is said here. With
  // disable_proposal_forwarding a follower refuses calls for the leader;
  // without it passes them on, and their bytes must be unique (open_calls.h).
  Config config;
  // Whom a new cluster begins with, if there is nothing in the log. Empty: the
  // node waits to be added.
  std::vector<Peer> founders;

  // Membership changes are written in the old form, the only one that members
  // of etcd 3.4 make; those of more than one node are refused.
  bool old_changes = false;

  // How long a tick lasts. 0: time passes only when Node::Tick says so.
  std::chrono::milliseconds tick{100};

  // More than these are refused, or dropped: calls that are not answered,
  // messages that the loop has not seen; and batches that are being applied are
  // followed by more only when one is done. At least 1.
  size_t calls_max = 8192;
  size_t messages_max = 4096;
  size_t batches_max = 64;
  // Longer commands are refused, or dropped if a peer passes them on, in bytes:
  // no log can hold those of over 10 MB, and a node that cannot write what is
  // in the log has to end.
  size_t command_bytes_max = 8 << 20;

  // A snapshot is made after so many entries; 0: only when a peer needs one.
  uint64_t snapshot_every = 10'000;
  // So many entries before a snapshot are kept, for those who lag a little, and
  // as many more as a peer that is heard from still needs, up to the second.
  uint64_t log_kept = 1'000;
  uint64_t log_kept_max = 100'000;

  // Hears of all that the node does, and outlives it. Null: nobody does.
  Watcher* watcher = nullptr;

  // How long Stop waits for the disk and the state machine.
  std::chrono::milliseconds stop_timeout{5'000};
  // Hears why the node has stopped by itself: its disk or its state machine has
  // failed. Called from the loop, after all calls have ended; does not wait.
  std::function<void(const Error&)> on_failure = [](const Error&) {};
};

}  // namespace raft
