// LogChecks: follows the committed log of one run, and checks that members know
// the ids which it has published.
#pragma once

#include <map>

#include "harness/backends/node/events.h"
#include "harness/backends/node/process.h"
#include "raft/cluster/node/applier.h"
#include "raft/cluster/node/identity_record.h"
#include "raft/types.h"

namespace harness::node_sim {

class LogChecks {
 public:
  // `events` outlives it.
  explicit LogChecks(Events& events) : events_(events) {}

  // As in raft::Watcher.
  void HandedOut(const raft::Batch& batch);
  // A node writes a snapshot over a log that ended at `last`.
  void Installing(raft::Index last, raft::Index snapshot);

  bool HasPublished(raft::NodeId id) const { return published_.contains(id); }
  // Checks the ids that `process` sends to its peers.
  void CheckIds(const Process& process, raft::Index applied);

 private:
  Events& events_;
  raft::Index followed_ = 0;  // The last entry that a node has handed out.
  // Of the members at `followed_`. A node may learn of a removal early, from
  // the context of a snapshot.
  std::map<raft::NodeId, raft::PublishedDirectory> published_;
};

}  // namespace harness::node_sim
