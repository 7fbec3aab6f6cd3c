// Memberships: compares the committed membership changes with the requests, and
// with what the members report.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>

#include "harness/backends/server/call.h"
#include "harness/backends/server/run.h"
#include "raft/cluster/node/applier.h"
#include "raft/cluster/state_machine.h"

namespace harness::server_sim {

// It learns of a change when the first node applies it.
class Memberships {
 public:
  explicit Memberships(Run& run) : run_(run) {}

  // A request for a change has succeeded. `index` is that of its entry, or 0 if
  // the response has none.
  void CheckAcknowledged(const Call& call, raft::Index index);
  // `json` is the list of members at `index`.
  void CheckList(NodeId at, raft::Index index, std::string_view json);
  bool WasRemoved(NodeId id) const;
  // True if a client has seen its removal succeed. The cluster must then do
  // without it.
  bool MayBeGone(NodeId id) const { return gone_.contains(id); }
  // The newest address of a member at `index`; empty if it has none.
  std::string AddressOf(NodeId id, raft::Index index = raft::kUnlimited) const;

  // By the newest change.
  bool IsMember(NodeId id) const;
  const raft::IdList& voters() const {
    return MembersAt(raft::kUnlimited).voters;
  }
  Micros changed_at() const { return changed_at_; }

  void HandedOut(const raft::Batch& batch);

 private:
  // Of the changes that were made.
  struct Made {
    raft::ConfChangeSingle change;
    std::string address;
    raft::ConfState members;  // After it.
  };

  const raft::ConfState& MembersAt(raft::Index index) const;

  Run& run_;
  std::map<raft::Index, Made> changes_ = {{0, {}}};
  Micros changed_at_ = 0;
  std::set<NodeId> gone_;
};

}  // namespace harness::server_sim
