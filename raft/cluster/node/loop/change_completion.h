// ChangeCompletion: finds out when the last membership change is complete, and
// holds back the results of the calls that wait for that.
//
// A member campaigns under the membership that it has applied, so a commit
// alone leaves the old quorum necessary. A change is complete once a quorum of
// the new voters has applied it, each after an fsync of its commit index. Any
// later quorum includes one of them, which tells the member with the longest
// log of the commit (raft/core/known_commits.cc).
//
// The leader counts. Any other member asks it in each tick until the change is
// complete, so no loss, restart or change of leader needs special handling.
#pragma once

#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "raft/cluster/node/answer.h"
#include "raft/cluster/node/loop/apply_pipeline.h"
#include "raft/cluster/node/loop/loop_context.h"
#include "raft/transport/node_messages.h"
#include "raft/transport/transport.h"
#include "raft/types.h"

namespace raft {

// Belongs to the node's loop.
class ChangeCompletion {
 public:
  // The references outlive it.
  ChangeCompletion(const LoopContext& loop, const ApplyPipeline& apply,
                   Transport& transport)
      : loop_(loop), apply_(apply), transport_(transport) {}

  // True if this node has applied the last change that it has handed out, and
  // knows that it is complete. A joint membership that ends by itself is not.
  bool IsComplete() const;
  // Gives `answer` to `call` once that is true.
  void Await(CallId call, Answer answer);

  void AnnounceIn(Message& heartbeat) const;
  // Takes a heartbeat, a response to one, or a CompletionMessage.
  void OnMessage(const Message& message);
  void Tick();
  // Called in each round, after the entries were handed out.
  void Work();

 private:
  bool leads() const { return loop_.core().role() == Role::kLeader; }
  // True if this node is an outgoing voter, and will be no member.
  bool IsLeaving() const;
  void NoteApplied(NodeId member, Index index);
  void Count();
  void Ask();
  void Send(const CompletionMessage& message, NodeId to);

  const LoopContext& loop_;
  const ApplyPipeline& apply_;
  Transport& transport_;
  Index complete_ = 0;  // Every change up to this index is complete.
  bool leader_counts_ = true;
  std::map<NodeId, Index> applied_;  // By each member, durably.
  std::map<NodeId, Index> asking_;   // The requests since the last tick.
  // The index and the leader of this node's request in this tick.
  std::optional<std::pair<Index, NodeId>> asked_;
  std::vector<std::pair<CallId, Answer>> waiting_;
};

}  // namespace raft
