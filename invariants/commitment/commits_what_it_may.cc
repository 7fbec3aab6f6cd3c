// CommitsWhatItMay: what a quorum has is committed at once.
// It goes by what the leader believes of its peers (PeerView::match), which
// MatchIsAcknowledged ties to the acknowledgements that came.
#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "invariants/checks.h"

namespace invariants {

namespace {

// The largest index that more than half of the voters acknowledged.
raft::Index Acknowledged(std::span<const raft::NodeId> voters,
                         std::span<const PeerView> peers) {
  raft::Index best = 0;
  const auto match_of = [&](raft::NodeId id) {
    for (const PeerView& peer : peers) {
      if (peer.id == id) return peer.match;
    }
    return raft::Index{0};
  };
  for (const raft::NodeId candidate : voters) {
    const raft::Index match = match_of(candidate);
    size_t have = 0;
    for (const raft::NodeId id : voters) have += match_of(id) >= match ? 1 : 0;
    if (have > voters.size() / 2) best = std::max(best, match);
  }
  return best;
}

// False if no majority of the voters is known to have more than is committed.
// Far cheaper to see than what they do have.
bool MayCommitMore(const Step& step) {
  size_t ahead = 0;
  for (const PeerView& peer : step.peers) {
    if (peer.match <= step.after.commit) continue;
    ahead += static_cast<size_t>(std::ranges::count(step.voters, peer.id));
  }
  return ahead > step.voters.size() / 2;
}

}  // namespace

std::optional<Violation> CommitsWhatItMay(const Step& step,
                                          const Ghost& /*ghost*/) {
  if (step.log == nullptr || !MayCommitMore(step)) return std::nullopt;
  raft::Index may = Acknowledged(step.voters, step.peers);
  if (!step.voters_outgoing.empty()) {
    may = std::min(may, Acknowledged(step.voters_outgoing, step.peers));
  }
  if (may <= step.after.commit || step.log->TermAt(may) != step.after.term) {
    return std::nullopt;
  }
  return Violation{
      "commits_what_it_may",
      fmt::format("leader {} of term {} knows that a quorum has entry {}, but "
                  "its commit index is only {}",
                  step.node, step.after.term, may, step.after.commit),
      "not_committed"};
}

}  // namespace invariants
