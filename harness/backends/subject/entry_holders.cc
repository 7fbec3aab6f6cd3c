#include "harness/backends/subject/entry_holders.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <bit>
#include <climits>

namespace harness::subject {
namespace {

uint64_t MaskOf(const raft::IdList& ids) {
  uint64_t mask = 0;
  for (const raft::NodeId id : ids) mask |= MaskOfNode(id);
  return mask;
}

// The membership entries after `commit`. Implementations differ in whether
// these are in effect, and in whether `voters` shows them.
int OpenChanges(const Guest& leader, raft::Index commit) {
  if (commit + 1 < leader.first_index()) return INT_MAX;
  const auto entries = leader.log().subspan(
      std::min<size_t>(commit + 1 - leader.first_index(), leader.log().size()));
  return static_cast<int>(
      std::ranges::count(entries, kMembershipCommand, &LogEntry::command));
}

}  // namespace

void EntryHolders::Reported(raft::NodeId node, const Status& status,
                            const invariants::Ghost& ghost) {
  const raft::Index open = ghost.last_committed() + 1;
  compacted_[node] = std::max(compacted_[node], status.first - 1);
  raft::Index index = status.from;
  for (const LogEntry& entry : status.log) {
    if (index >= open) holders_[{index, entry.term}] |= MaskOfNode(node);
    ++index;
  }
}

uint64_t EntryHolders::HoldersOf(raft::Index index, raft::Term term) const {
  const auto found = holders_.find({index, term});
  uint64_t holders = found == holders_.end() ? 0 : found->second;
  for (raft::NodeId id = 1; id < compacted_.size(); ++id) {
    if (compacted_[id] >= index) holders |= MaskOfNode(id);
  }
  return holders;
}

std::optional<invariants::Violation> EntryHolders::Check(
    const invariants::Step& step, const Guest& node,
    const raft::ConfState& before, const invariants::Ghost& ghost) const {
  const raft::Index index = step.after.commit;
  // A node may start as the leader, with a commit index from its disk.
  if (!node.leads() || step.restarted || index <= ghost.last_committed()) {
    return std::nullopt;
  }
  const std::optional<raft::Term> term = node.TermAt(index);
  const raft::IdList& voter_ids = node.membership().voters;
  if (!term || voter_ids.empty()) return std::nullopt;
  const uint64_t holders = HoldersOf(index, *term);
  const uint64_t voters = MaskOf(voter_ids);
  // The holders gain a vote with each of these nodes that joins or leaves.
  const uint64_t helpful = voters ^ holders;
  const uint64_t switched = voters ^ MaskOf(before.voters);
  const int gain = std::popcount(helpful & switched) +
                   std::min(std::popcount(helpful & ~switched & changed_),
                            OpenChanges(node, step.before.commit));
  if (std::popcount(voters & holders) + gain >
      std::popcount(voters & ~holders)) {
    return std::nullopt;
  }
  std::vector<raft::NodeId> holder_ids;
  for (const raft::NodeId id : voter_ids) {
    if ((holders & MaskOfNode(id)) != 0) holder_ids.push_back(id);
  }
  return invariants::Violation{
      "commits_have_a_quorum",
      fmt::format("leader {} committed entry {} of term {}, but of the voters "
                  "({}) only ({}) ever held it",
                  step.node, index, *term, fmt::join(voter_ids, " "),
                  fmt::join(holder_ids, " ")),
      "minority"};
}

}  // namespace harness::subject
