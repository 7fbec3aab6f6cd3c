// LogChecks: follows the committed log of one run, and checks the copies of
// each command in it and that members know the ids which it has published.
#pragma once

#include <cstdint>
#include <map>

#include "harness/node_sim/backend/events.h"
#include "harness/node_sim/backend/operations.h"
#include "harness/node_sim/backend/process.h"
#include "raft/cluster/node/applier.h"
#include "raft/cluster/node/identity_record.h"
#include "raft/types.h"

namespace harness::node_sim {

class LogChecks {
 public:
  // The references outlive it.
  LogChecks(const Operations& operations, Events& events)
      : operations_(operations), events_(events) {}

  // A client calls Propose, not ProposeIdempotent. `counts_entries`: the
  // network duplicates nothing, but the client may send the command again.
  void Proposing(const Operation& command, bool counts_entries);
  // As in raft::Watcher.
  void Said(raft::NodeId node, const raft::Message& message);
  void HandedOut(raft::NodeId node, const raft::Batch& batch);
  // A node writes a snapshot over a log that ended at `last`.
  void Installing(raft::Index last, raft::Index snapshot);

  // Checks the ids that `process` sends to its peers.
  void CheckIds(const Process& process, raft::Index applied);

 private:
  // Of one command.
  struct Copies {
    bool counts_entries = false;
    uint64_t calls = 0;
    uint64_t forwarded = 0;
    uint64_t committed = 0;
  };

  void CountEntry(raft::NodeId node, const raft::Entry& entry);

  const Operations& operations_;
  Events& events_;
  raft::Index followed_ = 0;  // The last entry that a node has handed out.
  std::map<uint32_t, Copies> copies_;  // By the number of the operation.
  // Of the members at `followed_`. A node may learn of a removal early, from
  // the context of a snapshot.
  std::map<raft::NodeId, raft::PublishedDirectory> published_;
};

}  // namespace harness::node_sim
