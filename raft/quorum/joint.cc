#include "raft/quorum/joint.h"

#include <functional>

#include "raft/base/check.h"

namespace raft {
namespace {

// What searches and unions of voters rely on.
void RequireOrder(const IdList& voters) {
  const auto wrong = std::adjacent_find(voters.begin(), voters.end(),
                                        std::greater_equal<NodeId>());
  RAFT_CHECK(wrong == voters.end(), "voters are not sorted: {:x} follows {:x}",
             wrong[1], wrong[0]);
}

// Voters are few: one walk finds `id` and sees that they are in order.
bool IsAmong(const IdList& voters, NodeId id) {
  bool found = false;
  NodeId previous = kNone;
  for (const NodeId voter : voters) {
    if (voter < previous) RequireOrder(voters);
    found |= voter == id;
    previous = voter;
  }
  return found;
}

}  // namespace

bool JointVoters::Contains(NodeId id) const {
  const bool is_incoming = IsAmong(incoming, id);
  return IsAmong(outgoing, id) || is_incoming;
}

IdList JointVoters::All() const {
  RequireOrder(incoming);
  RequireOrder(outgoing);
  IdList all;
  all.resize(incoming.size() + outgoing.size());
  const auto end =
      std::set_union(incoming.begin(), incoming.end(), outgoing.begin(),
                     outgoing.end(), all.begin());
  all.erase(end, all.end());
  return all;
}

}  // namespace raft
