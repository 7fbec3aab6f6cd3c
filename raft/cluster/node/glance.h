// Glance: how a node is, in a few words.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "raft/types.h"

namespace raft {

// What an application needs to decide whether there is room for a write.
struct LogLoad {
  // About the size of the entries that are in the log but not applied yet.
  uint64_t unapplied_bytes = 0;
  // Space is low (LogStore::low_on_space), or will be after the writes in
  // flight, or the command in question would not fit. On a leader, also if a
  // voter reports low space, and no responding quorum reports none.
  bool low_on_space = false;
  // True if NodeOptions::snapshot_bytes_max does not apply.
  bool large_snapshots = false;
};

// Since the node started.
struct SnapshotCounts {
  uint64_t saved = 0;
  uint64_t failed = 0;    // Could not be saved.
  uint64_t sent = 0;      // Attempts, successful or not.
  uint64_t received = 0;  // Installed from a leader.
  // Compactions for a state machine on disk, which copy no state.
  uint64_t checkpoints = 0;
};

// Problems that Glance::complaint describes, for programs.
struct Problems {
  bool sick_disk = false;      // It is stalled or nearly full.
  bool stalled_apply = false;  // Not reported beside a sick disk.
  bool snapshot_loop = false;  // A peer needs one snapshot after another.
  // As leader, it cannot replicate its entries, or lately could not.
  bool stalled_replication = false;
  bool refilling = false;  // It was repaired, and has not caught up yet.
};

// Evidence that members have different data. The counts are since the start.
struct Divergence {
  std::vector<NodeId> peers =
      {};  // Whose last digest differed from this node's.
  uint64_t digests_compared = 0;
  uint64_t impossible_messages = 0;
};

// What anybody may know of a node at any time; a little behind.
struct Glance {
  Term term = 0;
  SoftState soft_state;
  Index commit = 0;
  Index applied = 0;
  Index snapshot = 0;  // The end of the newest one.
  Index first = 0;     // The first entry that is still in the log.
  bool stopped = false;
  // A peer says that this node was removed from the cluster. The log need not:
  // who was away at that time hears it from nobody else.
  bool removed = false;
  // Why it has failed, why the last snapshot was not made or sent, why peers
  // are refused, or what is wrong with its disk; else empty.
  std::string complaint;
  LogLoad load = {};
  Index last = 0;               // The last entry in the log.
  uint64_t log_bytes = 0;       // About the size of the entries in the log.
  uint64_t snapshot_bytes = 0;  // Of the newest snapshot's data.
  SnapshotCounts snapshot_counts = {};
  // On a leader: the peers whose disks are slow or full, or lately were.
  std::vector<NodeId> sick_peers = {};
  Problems problems = {};
  Divergence divergence = {};
  // The membership is not joint, and this node knows that its last change is
  // complete (Node::Change). Until then, stay connected to removed members.
  bool membership_complete = false;
};

struct PublishedDirectory {
  uint64_t id = 0;
  Index index = 0;  // The entry that published it.
  friend bool operator==(const PublishedDirectory&,
                         const PublishedDirectory&) = default;
};

// The ids that leaders have published through the log.
struct IdRegistry {
  Index index = 0;       // The last entry that changed it.
  uint64_t history = 0;  // 0: not published yet.
  std::map<NodeId, PublishedDirectory> directories = {};
  friend bool operator==(const IdRegistry&, const IdRegistry&) = default;
};

struct IdentityStatus {
  bool enabled = false;  // False: this member exchanges no ids.
  uint64_t cluster = 0;
  uint64_t directory = 0;
  IdRegistry registry = {};
  // The kPeerVersion that each member has last announced; 0: none yet.
  std::map<NodeId, uint64_t> versions = {};
};

}  // namespace raft
