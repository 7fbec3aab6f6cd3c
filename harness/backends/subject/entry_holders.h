// EntryHolders: checks commits_have_a_quorum. It remembers which nodes have
// ever held each entry that is not yet committed.
//
// A node that has lost an entry still counts, because its acknowledgement may
// be in flight. The invariants on committed entries report such a loss.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "harness/backends/subject/guest.h"
#include "harness/backends/subject/protocol/protocol.h"
#include "invariants/ghost.h"
#include "invariants/view.h"
#include "raft/base/fingerprint.h"
#include "raft/types.h"

namespace harness::subject {

// A value, for one run.
class EntryHolders {
 public:
  explicit EntryHolders(uint64_t nodes) : compacted_(nodes + 1) {}

  // Takes a status when it arrives, even if a sync holds it back: the messages
  // before that sync may already acknowledge its entries.
  void Reported(raft::NodeId node, const Status& status,
                const invariants::Ghost& ghost);
  // Must follow each step, so that equal states have equal hashes.
  void ForgetCommitted(const invariants::Ghost& ghost) {
    holders_.erase(holders_.begin(),
                   holders_.lower_bound({ghost.last_committed() + 1, 0}));
  }
  void ChangeRequested(raft::NodeId peer) { changed_ |= MaskOfNode(peer); }
  uint64_t changed() const { return changed_; }
  // `node` is the node after the step, and `before` its earlier membership.
  // REQUIRES: `ghost` does not have the step yet.
  std::optional<invariants::Violation> Check(
      const invariants::Step& step, const Guest& node,
      const raft::ConfState& before, const invariants::Ghost& ghost) const;
  void AddStateTo(raft::Fingerprint& hash) const;  // See state_hashes.cc.

 private:
  uint64_t HoldersOf(raft::Index index, raft::Term term) const;

  // Masks of nodes, by index and term.
  std::map<std::pair<raft::Index, raft::Term>, uint64_t> holders_;
  // By node id: the highest index that a snapshot of the node has covered.
  std::vector<raft::Index> compacted_;
  uint64_t changed_ = 0;  // The nodes that a membership change has named.
};

}  // namespace harness::subject
