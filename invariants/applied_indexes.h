// AppliedIndexes: the ghost state and the checks of applied_indexes_match, for
// a subject that reports the log indexes that its users see.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>

#include "invariants/view.h"
#include "raft/types.h"

namespace invariants {

// A value. In the arguments, index 0 means that none was reported.
class AppliedIndexes {
 public:
  void Called(uint64_t call, uint64_t command);
  void Refused(uint64_t call, uint64_t command);
  // The subject has returned `index` to the caller.
  std::optional<Violation> Accepted(uint64_t call, uint64_t command,
                                    raft::Index index);

  // The node's next index may be any.
  void Started(raft::NodeId node) { last_.erase(node); }
  void Restored(raft::NodeId node, raft::Index index) { last_[node] = index; }
  // Up to `skipped` indexes since the node's previous one had no command.
  std::optional<Violation> Applied(raft::NodeId node, uint64_t command,
                                   raft::Index index, uint64_t skipped);

 private:
  struct Command {
    // The calls that were neither accepted nor refused. A crash may hide the
    // index that one of them got.
    std::set<uint64_t> open;
    std::set<raft::Index> accepted;
    std::map<raft::Index, raft::NodeId> applied;  // With the first node.
  };

  std::optional<Violation> Check(uint64_t command) const;

  std::map<uint64_t, Command> commands_;
  std::map<raft::NodeId, raft::Index> last_;
};

}  // namespace invariants
